#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace systole::remoted {

struct EnvironmentFile {
  std::vector<std::pair<std::string, std::string>> variables;  ///< in the order of the file
  std::vector<int> invalid_lines;                              ///< counted from 1
};

/// Reads lines of the form NAME=VALUE, as a shell would if nothing needs to be expanded. A value
/// with spaces needs single or double quotes. `export` may come before an assignment, and a comment
/// after it.
EnvironmentFile parse_environment_file(std::string_view text);

}  // namespace systole::remoted
