#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace systole::text {

/// Who reads a file of NAME=VALUE lines. Both know single and double quotes.
enum class EnvironmentSyntax : std::uint8_t {
  /// EnvironmentFile= in systemd.exec(5): a comment needs a line of its own, a value may contain
  /// blanks, and an open quote or a final backslash continues it on the next line.
  kSystemd,
  /// A shell, if nothing needs to be expanded: `export` may come before an assignment and a comment
  /// after it, and a value with blanks needs quotes. A value ends with its line, and a backslash
  /// is an ordinary character.
  kShell,
};

struct EnvironmentLine {
  enum class Kind : std::uint8_t { kComment, kAssignment, kInvalid };
  Kind kind = Kind::kComment;  ///< a blank line is a comment
  int number = 0;              ///< of its first line, counted from 1
  std::string_view text;       ///< as in the file, with the continued lines and the line end
  std::string name;
  std::string value;
};

/// The texts of the result make up the whole of `text`, and point into it.
std::vector<EnvironmentLine> read_environment_file(std::string_view text, EnvironmentSyntax syntax);

}  // namespace systole::text
