#pragma once

#include <cstdint>
#include <string>

namespace systole::policy::render {

/// A length of time: "250ms", "60s", "15.218s", "1m35.134s". A unit is used for what is longer than
/// one of it.
std::string seconds_text(std::int64_t milliseconds);

}  // namespace systole::policy::render
