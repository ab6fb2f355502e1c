#pragma once

#include <string>
#include <string_view>

namespace systole::process {

/// The path of the first program with this name in the absolute folders of PATH, or in /usr/sbin.
/// Empty if there is none.
std::string find_program(std::string_view name);

}  // namespace systole::process
