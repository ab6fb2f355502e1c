#pragma once

#include <set>
#include <string>
#include <string_view>

namespace systole::observer {

/// The hosts file `own` with the addresses that `source` has for `names`, which are in lower case.
/// Other names and comments stay.
std::string with_host_entries(std::string_view own, std::string_view source,
                              const std::set<std::string>& names);

}  // namespace systole::observer
