#include "lib/text/command_line.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <string>
#include <vector>

#include "lib/base/strings.h"

namespace systole::text {
namespace {

constexpr std::string_view kBlanks = " \t\r\n";
constexpr std::array<std::string_view, 4> kCommandEndings = {"cmd", "command", "script", "exec"};
/// The hooks of an imported keepalived.
constexpr std::array<std::string_view, 4> kCommandNames = {"on_master", "on_backup", "on_fault",
                                                           "on_stop"};
constexpr std::array<std::string_view, 4> kArgumentEndings = {"args", "argv", "arguments",
                                                              "cmdline"};
/// A single word under these names is usually a list of mount options, such as "noatime,ro".
constexpr std::array<std::string_view, 6> kOptionEndings = {"options", "opts",       "opt",
                                                            "params",  "parameters", "flags"};

/// "-INFINITY" is a score.
bool is_option(std::string_view word) {
  const std::size_t name = word.find_first_not_of('-');
  return name > 0 && name != word.npos && std::isalpha(static_cast<unsigned char>(word[name])) &&
         !base::equal_ignoring_case(word, "-infinity") && !base::equal_ignoring_case(word, "-inf");
}

bool has_word(std::string_view name, const auto& endings) {
  return std::ranges::any_of(base::split(name, "_-."), [&](std::string_view word) {
    return std::ranges::any_of(endings, [&](std::string_view end) { return word.ends_with(end); });
  });
}

}  // namespace

std::size_t arguments_begin(std::string_view name, std::string_view value) {
  // The cluster's own attributes are reports, which programs read.
  if (name.starts_with('#') || name.starts_with("systole-")) return value.npos;
  const std::vector<std::string_view> words = base::split(value, kBlanks);
  if (words.empty()) return value.npos;
  const std::string lower = base::to_lower(name);
  const bool has_options = has_word(lower, kOptionEndings);
  if (is_option(words.front()) || has_word(lower, kArgumentEndings)) return 0;
  if (words.size() == 1) return value.npos;
  if (has_options) return 0;
  if (!has_word(lower, kCommandEndings) && std::ranges::count(kCommandNames, lower) == 0 &&
      std::ranges::none_of(words, is_option)) {
    return value.npos;
  }
  // As in "PGPASSWORD=x psql", an assignment can come before the program.
  if (words.front().find('=') != value.npos) return 0;
  return static_cast<std::size_t>(words[1].data() - value.data());
}

}  // namespace systole::text
