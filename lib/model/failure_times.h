#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace systole::model {

/// When resources with the retry policy last failed, by resource and node. The DC measures the age
/// of each failure with its monotonic clock, and subtracts it from the time of the plan. Unlike the
/// times in the CIB, these are therefore right even if a clock is wrong or has been set.
using FailureTimes =
    std::map<std::string, std::map<std::string, std::int64_t, std::less<>>, std::less<>>;

}  // namespace systole::model
