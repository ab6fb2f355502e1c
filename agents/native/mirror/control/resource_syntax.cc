#include "agents/native/mirror/control/resource_syntax.h"

#include <algorithm>

#include "lib/base/strings.h"

namespace systole::mirror {
namespace {

/// Removes a word, a quoted string or one of `;{}` from the beginning of `rest`, and returns it.
/// The result is empty at the end of the text.
std::string_view take_token(std::string_view& rest) {
  const auto skip_to = [&](std::size_t at) { rest.remove_prefix(std::min(at, rest.size())); };
  for (skip_to(rest.find_first_not_of(" \t\r\n")); rest.starts_with('#');
       skip_to(rest.find_first_not_of(" \t\r\n"))) {
    skip_to(rest.find('\n'));
  }
  std::size_t size = std::max<std::size_t>(rest.find_first_of(" \t\r\n#;{}\""), 1);
  if (rest.starts_with('"')) {
    while (size < rest.size() && rest[size] != '"') size += rest[size] == '\\' ? 2U : 1U;
    ++size;
  }
  const std::string_view token = rest.substr(0, size);
  skip_to(size);
  return token;
}

/// Removes the rest of a section from `rest`, and returns its closing brace. Empty without one.
std::string_view take_closing_brace(std::string_view& rest) {
  for (std::size_t depth = 1;;) {
    const std::string_view token = take_token(rest);
    if (token == "{") ++depth;
    if (token.empty() || (token == "}" && --depth == 0)) return token;
  }
}

std::string_view without_quotes(std::string_view token) {
  const bool is_quoted = token.size() >= 2 && token.starts_with('"') && token.ends_with('"');
  return is_quoted ? token.substr(1, token.size() - 2) : token;
}

}  // namespace

std::vector<Statement> statements_in(std::string_view text) {
  std::vector<Statement> all;
  Statement next;
  const char* begin = nullptr;
  for (std::string_view token = take_token(text); !token.empty(); token = take_token(text)) {
    if (next.words.empty()) begin = token.data();
    if (token == "{") {
      const std::string_view closing = take_closing_brace(text);
      if (closing.empty()) break;
      next.body = std::string_view(token.data() + 1, closing.data());
    } else if (token != ";" && token != "}") {
      next.words.push_back(without_quotes(token));
      continue;
    }
    next.text = std::string_view(begin, text.data());
    if (!next.words.empty() && token != "}") all.push_back(next);
    next = {};
  }
  return all;
}

std::vector<Statement> sections_in(std::string_view text, std::string_view keyword) {
  std::vector<Statement> sections = statements_in(text);
  std::erase_if(sections,
                [&](const Statement& each) { return !each.body || each.keyword() != keyword; });
  return sections;
}

std::optional<Statement> find_resource(std::string_view text, std::string_view name) {
  for (const Statement& each : sections_in(text, "resource")) {
    if (each.words.size() == 2 && each.words[1] == name) return each;
  }
  return std::nullopt;
}

bool is_same_host(std::string_view one, std::string_view other) {
  return base::equal_ignoring_case(one, other) ||
         base::equal_ignoring_case(one.substr(0, one.find('.')), other) ||
         base::equal_ignoring_case(one, other.substr(0, other.find('.')));
}

std::optional<Statement> find_host(std::string_view text, std::string_view node) {
  std::vector<Statement> hosts = sections_in(text, "on");
  for (const Statement& resource : sections_in(text, "resource")) {
    const std::vector<Statement> more = sections_in(resource.body.value_or(""), "on");
    hosts.insert(hosts.end(), more.begin(), more.end());
  }
  for (const auto matches : {base::equal_ignoring_case, is_same_host}) {
    const auto is_own = [&](const Statement& host) {
      return std::any_of(host.words.begin() + 1, host.words.end(),
                         [&](std::string_view name) { return matches(name, node); });
    };
    if (std::ranges::count_if(hosts, is_own) == 1) return *std::ranges::find_if(hosts, is_own);
  }
  return std::nullopt;
}

}  // namespace systole::mirror
