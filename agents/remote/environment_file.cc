#include "agents/remote/environment_file.h"

#include <algorithm>
#include <cctype>
#include <optional>

#include "lib/base/strings.h"

namespace systole::remoted {
namespace {

bool is_variable_name(std::string_view name) {
  return !name.empty() && !base::is_digit(name.front()) &&
         std::all_of(name.begin(), name.end(),
                     [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; });
}

std::optional<std::string_view> unquoted_value(std::string_view text) {
  const bool quoted = text.starts_with('"') || text.starts_with('\'');
  const std::size_t end = quoted ? text.find(text.front(), 1) : text.find_first_of(" \t");
  if (end == std::string_view::npos) return quoted ? std::nullopt : std::optional(text);
  const std::string_view rest = base::trim(text.substr(end + 1));
  if (!rest.empty() && !rest.starts_with('#')) return std::nullopt;
  return quoted ? text.substr(1, end - 1) : text.substr(0, end);
}

bool add_assignment(std::string_view line, EnvironmentFile& file) {
  constexpr std::string_view kExport = "export ";
  if (line.starts_with(kExport)) line = base::trim(line.substr(kExport.size()));
  const std::size_t equals = line.find('=');
  if (equals == std::string_view::npos || line.find('\0') != std::string_view::npos) return false;
  const std::string_view name = line.substr(0, equals);
  const std::optional<std::string_view> value = unquoted_value(line.substr(equals + 1));
  if (!is_variable_name(name) || !value) return false;
  file.variables.emplace_back(name, *value);
  return true;
}

}  // namespace

EnvironmentFile parse_environment_file(std::string_view text) {
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  EnvironmentFile file;
  for (int number = 1; !text.empty(); ++number) {
    const std::size_t end = std::min(text.find_first_of("\r\n"), text.size());
    const std::string_view line = base::trim(text.substr(0, end));
    text.remove_prefix(std::min(text.size(), end + (text.substr(end, 2) == "\r\n" ? 2 : 1)));
    if (line.empty() || line.starts_with('#')) continue;
    if (!add_assignment(line, file)) file.invalid_lines.push_back(number);
  }
  return file;
}

}  // namespace systole::remoted
