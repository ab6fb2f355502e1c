#pragma once

#include <cstddef>
#include <string_view>

namespace systole::text {

/// Where the arguments begin if this setting is a command line, and otherwise npos. The result is 0
/// if the value does not begin with a program. A setting is a command line if its name says so, as
/// "start_cmd" and "extra_args" do, or if one of its words is an option.
std::size_t arguments_begin(std::string_view name, std::string_view value);

}  // namespace systole::text
