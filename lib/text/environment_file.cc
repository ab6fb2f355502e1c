#include "lib/text/environment_file.h"

#include <algorithm>
#include <cctype>

#include "lib/base/strings.h"

namespace systole::text {
namespace {

bool is_variable_name(std::string_view name) {
  return !name.empty() && !base::is_digit(name.front()) &&
         std::ranges::all_of(name,
                             [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; });
}

class EnvironmentReader {
 public:
  EnvironmentReader(std::string_view text, EnvironmentSyntax syntax)
      : rest_(text), is_shell_(syntax == EnvironmentSyntax::kShell) {}

  bool at_end() const { return rest_.empty(); }

  EnvironmentLine take_line() {
    const std::string_view start = rest_;
    EnvironmentLine line;
    line.number = number_;
    // systemd takes a byte order mark for a part of the first name.
    if (number_ == 1 && rest_.starts_with("\xEF\xBB\xBF") &&
        (is_shell_ || rest_.substr(3).starts_with('#'))) {
      rest_.remove_prefix(3);
    }
    skip_blanks();
    if (!at_line_end() && rest_.front() != '#' && (is_shell_ || rest_.front() != ';')) {
      line.kind = take_assignment(line) ? EnvironmentLine::Kind::kAssignment
                                        : EnvironmentLine::Kind::kInvalid;
    }
    while (!at_line_end()) take();
    if (rest_.starts_with("\r\n")) take();
    if (!at_end()) take();
    line.text = start.substr(0, start.size() - rest_.size());
    return line;
  }

 private:
  bool at_line_end() const { return at_end() || rest_.front() == '\n' || rest_.front() == '\r'; }
  bool at_blank() const { return rest_.starts_with(' ') || rest_.starts_with('\t'); }

  char take() {
    const char c = rest_.front();
    rest_.remove_prefix(1);
    if (c == '\n' || (c == '\r' && !rest_.starts_with('\n'))) ++number_;
    return c;
  }

  void skip_blanks() {
    while (at_blank()) take();
  }

  bool take_assignment(EnvironmentLine& line) {
    if (is_shell_ && rest_.starts_with("export ")) {
      while (!at_blank()) take();
      skip_blanks();
    }
    while (!at_line_end() && rest_.front() != '=') line.name += take();
    if (at_line_end()) return false;
    take();
    if (!is_shell_) {
      line.name = std::string(base::trim(line.name));
      skip_blanks();
    }
    const bool is_quoted = rest_.starts_with('"') || rest_.starts_with('\'');
    // systemd lets an open quote end with the file.
    if (is_quoted && !take_quoted(line.value) && is_shell_) return false;
    if (!is_quoted || !is_shell_) take_unquoted(line.value);
    if (!is_shell_) return true;
    skip_blanks();
    return is_variable_name(line.name) && line.value.find('\0') == std::string::npos &&
           (at_line_end() || rest_.front() == '#');
  }

  /// Takes the character behind a backslash.
  void take_escaped(std::string& value) {
    if (!at_line_end()) {
      value += take();
    } else if (!at_end()) {
      take();
    }
  }

  /// Returns whether the quote is closed.
  bool take_quoted(std::string& value) {
    const char quote = take();
    while (!(is_shell_ ? at_line_end() : at_end())) {
      const char c = take();
      if (c == quote) return true;
      if (c == '\\' && !is_shell_ && quote == '"' &&
          rest_.substr(0, 1).find_first_of("\"\\`$\n") == 0) {
        take_escaped(value);
      } else {
        value += c;
      }
    }
    return false;
  }

  void take_unquoted(std::string& value) {
    std::size_t without_final_blanks = value.size();
    while (!at_line_end() && !(is_shell_ && at_blank())) {
      const bool is_blank = at_blank();
      if (const char c = take(); c == '\\' && !is_shell_) {
        take_escaped(value);
      } else {
        value += c;
      }
      if (!is_blank) without_final_blanks = value.size();
    }
    value.resize(without_final_blanks);
  }

  std::string_view rest_;
  bool is_shell_;
  int number_ = 1;
};

}  // namespace

std::vector<EnvironmentLine> read_environment_file(std::string_view text,
                                                   EnvironmentSyntax syntax) {
  std::vector<EnvironmentLine> lines;
  for (EnvironmentReader reader(text, syntax); !reader.at_end();) {
    lines.push_back(reader.take_line());
  }
  return lines;
}

}  // namespace systole::text
