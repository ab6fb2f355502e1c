#include "crmd/admin/services/agent_text.h"

#include <algorithm>
#include <array>
#include <cctype>

#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

constexpr std::string_view kBlanks = " \t\n";

struct Quotes {
  std::string_view open;
  std::string_view close;
};
/// Text from a web page or a word processor has the last two kinds.
constexpr std::array kQuotes = {Quotes{"\"", "\""}, Quotes{"'", "'"}, Quotes{"“", "”"},
                                Quotes{"‘", "’"}};

const Quotes* opening_quotes(std::string_view value) {
  const auto* found = std::ranges::find_if(
      kQuotes, [&](const Quotes& each) { return value.starts_with(each.open); });
  return found == kQuotes.end() ? nullptr : found;
}

/// The name in " NAME=" at the beginning of `text`; empty if there is none.
std::string_view assigned_name(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(kBlanks), text.size()));
  const std::string_view name = text.substr(0, text.find('='));
  const auto fits = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '-' || c == '.';
  };
  return name.size() < text.size() && std::ranges::all_of(name, fits) ? name : "";
}

/// The position of the comma before the next parameter, or the size of `text`.
std::size_t end_of_plain_value(std::string_view text) {
  std::size_t comma = text.find(',');
  while (comma != std::string_view::npos && assigned_name(text.substr(comma + 1)).empty())
    comma = text.find(',', comma + 1);
  return std::min(comma, text.size());
}

std::vector<std::string> embedded_names_in(std::string_view value) {
  std::vector<std::string> names;
  for (std::size_t blank = value.find_first_of(kBlanks); blank != std::string_view::npos;
       blank = value.find_first_of(kBlanks, blank + 1)) {
    const std::string_view name = assigned_name(value.substr(blank));
    if (!name.empty()) names.emplace_back(name);
  }
  return names;
}

/// Takes the quoted text from the front. Nothing if its quotes are not closed.
std::optional<std::string> take_quoted(std::string_view& text, const Quotes& quotes) {
  text.remove_prefix(quotes.open.size());
  std::string value;
  for (; !text.starts_with(quotes.close); text.remove_prefix(1)) {
    if (text.empty()) return std::nullopt;
    if (quotes.open == "\"" && (text.starts_with("\\\"") || text.starts_with("\\\\")))
      text.remove_prefix(1);
    value += text.front();
  }
  text.remove_prefix(quotes.close.size());
  return value;
}

/// Takes a value from the front of `text`, up to the comma after it.
base::Result<std::string> take_value(std::string_view& text, std::string_view name,
                                     AgentText& result) {
  if (const Quotes* quotes = opening_quotes(base::trim(text))) {
    std::string_view rest = base::trim(text);
    const std::optional<std::string> value = take_quoted(rest, *quotes);
    if (!value)
      return {base::Errc::kUsage, base::cat("the value of ", name, " lacks its closing quote")};
    rest = base::trim(rest);
    if (const std::string_view next = assigned_name(rest); !next.empty())
      return {base::Errc::kUsage, base::cat("write a comma before the parameter ", next)};
    if (rest.empty() || rest.starts_with(',')) {
      text = rest;
      return *value;
    }
    // The quotes are a part of a command line, as in: "/opt/my app" --daemon
  }
  std::string_view value = text.substr(0, end_of_plain_value(text));
  text.remove_prefix(value.size());
  while (value.ends_with(',')) value.remove_suffix(1);
  for (std::string& each : embedded_names_in(value))
    result.embedded_names.push_back(std::move(each));
  return std::string(value);
}

}  // namespace

base::Result<AgentText> parse_agent_text(std::string_view text) {
  const std::string_view agent = text.substr(0, text.find(','));
  AgentText result{std::string(base::trim(agent))};
  text.remove_prefix(agent.size());
  while (text.find_first_not_of(", \t\n") != std::string_view::npos) {
    text.remove_prefix(text.find_first_not_of(','));
    const std::string name(assigned_name(text));
    if (name.empty()) {
      return {base::Errc::kUsage, base::cat("write the parameters of ", result.agent, " as ",
                                            result.agent, ",NAME=VALUE")};
    }
    text.remove_prefix(text.find('=') + 1);
    const auto value = take_value(text, name, result);
    if (!value) return value.error();
    if (!result.parameters.emplace(name, *value).second) {
      return {base::Errc::kUsage, base::cat("the parameter ", name,
                                            " is given twice; put a value with commas in quotes")};
    }
  }
  return result;
}

bool needs_quotes(std::string_view value) {
  return opening_quotes(value) != nullptr || value != base::trim(value) || value.ends_with(',') ||
         end_of_plain_value(value) < value.size() || !embedded_names_in(value).empty();
}

std::string agent_text(std::string_view agent, const change::Parameters& parameters) {
  std::string text(agent);
  for (const auto& [name, value] : parameters) {
    text += base::cat(",", name, "=");
    if (!needs_quotes(value)) {
      text += value;
      continue;
    }
    text += '"';
    for (const char c : value)
      text += base::cat(c == '"' || c == '\\' ? "\\" : "", std::string(1, c));
    text += '"';
  }
  return text;
}

}  // namespace systole::crmd::services
