#include "lib/import/words.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "lib/base/strings.h"

namespace systole::importer {

bool is_one_of(std::string_view word, std::string_view list) {
  while (!list.empty()) {
    const std::size_t end = std::min(list.find(' '), list.size());
    if (list.substr(0, end) == word) return true;
    list.remove_prefix(std::min(end + 1, list.size()));
  }
  return false;
}

bool is_made_of(std::string_view text, std::string_view others) {
  return !text.empty() && std::all_of(text.begin(), text.end(), [&](char c) {
    return base::is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
           others.find(c) != std::string_view::npos;
  });
}

Words split_at_spaces(std::string_view text) {
  const std::vector<std::string_view> pieces = base::split(text, " \t");
  return {pieces.begin(), pieces.end()};
}

Words split_fields(std::string_view text, std::string_view separator) {
  Words fields;
  for (std::size_t end = text.find(separator); end != text.npos; end = text.find(separator)) {
    fields.emplace_back(text.substr(0, end));
    text.remove_prefix(end + separator.size());
  }
  fields.emplace_back(text);
  return fields;
}

std::string join_fields(const Words& fields, std::string_view separator) {
  std::string text;
  for (std::size_t at = 0; at < fields.size(); ++at)
    text += base::cat(at == 0 ? "" : separator, fields[at]);
  return text;
}

std::optional<Words> split_command(std::string_view text) {
  Words words;
  bool in_word = false;
  char quote = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (quote == 0 && (c == ' ' || c == '\t')) {
      in_word = false;
      continue;
    }
    if (!std::exchange(in_word, true)) words.emplace_back();
    const char next = at + 1 < text.size() ? text[at + 1] : '\0';
    if (c == '\\' && next != 0 && (quote == 0 || next == '\\' || next == quote)) {
      words.back() += text[++at];
    } else if (c == quote) {
      quote = 0;
    } else if (quote == 0 && (c == '\'' || c == '"')) {
      quote = c;
    } else {
      words.back() += c;
    }
  }
  return quote == 0 ? std::optional(words) : std::nullopt;
}

std::string_view unquoted(std::string_view text) {
  const bool quoted = text.size() >= 2 && text.front() == '"' && text.back() == '"';
  return quoted ? text.substr(1, text.size() - 2) : text;
}

std::string quoted_word(std::string_view word) {
  if (is_made_of(word, "_-./:@%+")) return std::string(word);
  // The lvs agent knows no backslashes, so an apostrophe goes into double quotes.
  return base::cat("'", join_fields(split_fields(word, "'"), "'\"'\"'"), "'");
}

std::string command_line(const Words& words) {
  Words quoted;
  quoted.reserve(words.size());
  for (const std::string& word : words) quoted.push_back(quoted_word(word));
  return base::join(quoted, " ");
}

std::optional<Duration> parse_seconds(std::string_view text) {
  constexpr std::uint32_t kYear = 366 * 24 * 3600;
  const std::size_t point = std::min(text.find('.'), text.size());
  std::string fraction(text.substr(std::min(point + 1, text.size())));
  if (!std::all_of(fraction.begin(), fraction.end(), base::is_digit)) return std::nullopt;
  const auto whole = point == 0 && !fraction.empty()
                         ? std::optional<std::uint32_t>(0)
                         : base::parse_integer<std::uint32_t>(text.substr(0, point));
  if (!whole || *whole > kYear) return std::nullopt;
  fraction.resize(3, '0');
  return std::chrono::seconds(*whole) + Duration(base::parse_integer<int>(fraction).value_or(0));
}

std::int64_t checks_in(Duration time, Duration interval) {
  return (time + interval - Duration(1)) / interval + 1;
}

std::string excerpt(std::string_view text) {
  constexpr std::size_t kLongest = 60;
  return base::cat("'", text.substr(0, kLongest), text.size() > kLongest ? "...'" : "'");
}

std::string_view folder_of(std::string_view path) {
  const std::size_t slash = path.rfind('/');
  return slash == std::string_view::npos ? std::string_view() : path.substr(0, slash + 1);
}

}  // namespace systole::importer
