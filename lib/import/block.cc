#include "lib/import/block.h"

#include <algorithm>

#include "lib/base/strings.h"

namespace systole::importer {
namespace {

bool disposes_of(const Disposal& disposal, std::string_view keyword) {
  const std::vector<std::string_view> patterns = base::split(disposal.keywords, " ");
  return std::any_of(patterns.begin(), patterns.end(), [&](std::string_view pattern) {
    if (!pattern.ends_with('*')) return keyword == pattern;
    return keyword.starts_with(pattern.substr(0, pattern.size() - 1)) && is_made_of(keyword, "_");
  });
}

/// Whether `text` has an operator or a substitution of the shell outside of quotes. An ampersand
/// within a word, as in a URL, does not count.
bool has_shell_syntax(std::string_view text) {
  char quote = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    const char next = at + 1 < text.size() ? text[at + 1] : ' ';
    if (c == '\\' && (quote == 0 || next == '\\' || next == quote)) {
      ++at;
    } else if (quote != 0) {
      if (c == quote) quote = 0;
    } else if (c == '\'' || c == '"') {
      quote = c;
    } else if (std::string_view("|;<>`").find(c) != std::string_view::npos ||
               (c == '$' && next == '(') ||
               (c == '&' && (next == '&' || next == ' ' || next == '\t'))) {
      return true;
    }
  }
  return false;
}

}  // namespace

std::vector<const Directive*> Block::take_all(std::string_view keywords) {
  std::vector<const Directive*> found;
  for (std::size_t at = 0; at < directives_.size(); ++at) {
    if (!is_one_of(directives_[at].keyword, keywords)) continue;
    taken_[at] = true;
    found.push_back(&directives_[at]);
  }
  return found;
}

const Directive* Block::take(std::string_view keywords, std::string_view target) {
  const std::vector<const Directive*> found = take_all(keywords);
  if (found.empty()) return nullptr;
  for (const Directive* directive : found) {
    if (!directive->children.empty()) {
      conversion_.expected(*directive, "a value and no block");
    } else if (directive != found.back()) {
      conversion_.note(*directive, Outcome::kDropped, "a later line overrides it");
    }
  }
  conversion_.note(*found.back(), Outcome::kConverted, target);
  return found.back();
}

const Directive* Block::take_single(std::string_view keywords, std::string_view target) {
  const Directive* directive = take(keywords, target);
  if (directive != nullptr && directive->values.size() > 1) {
    conversion_.note(*directive, Outcome::kApproximated,
                     "the words after its value are ignored; give each directive its own line");
  }
  return directive;
}

std::optional<std::string> Block::text(std::string_view keywords, std::string_view target) {
  const Directive* directive = take_single(keywords, target);
  if (directive == nullptr) return std::nullopt;
  if (!directive->values.empty()) return directive->values.front();
  conversion_.expected_or_ignored(*directive, "a value");
  return std::nullopt;
}

std::optional<std::string> Block::choice(std::string_view keywords, std::string_view target,
                                         std::string_view choices) {
  const Directive* directive = take_single(keywords, target);
  if (directive == nullptr) return std::nullopt;
  const Words words = split_at_spaces(choices);
  for (const std::string& word : words) {
    if (base::equal_ignoring_case(word, directive->value())) return word;
  }
  conversion_.expected_or_ignored(*directive, "one of " + base::join(words, ", "));
  return std::nullopt;
}

std::optional<int> Block::number(std::string_view keywords, std::string_view target,
                                 Bounds bounds) {
  const Directive* directive = take_single(keywords, target);
  if (directive == nullptr) return std::nullopt;
  return number_or_ignored(conversion_, *directive, directive->value(), bounds);
}

std::optional<Duration> Block::seconds(std::string_view keywords, std::string_view target) {
  const Directive* directive = take_single(keywords, target);
  if (directive == nullptr) return std::nullopt;
  const std::optional<Duration> duration = parse_seconds(directive->value());
  if (duration && *duration >= Duration(10) && *duration <= std::chrono::hours(24)) return duration;
  conversion_.expected_or_ignored(*directive, "seconds from 0.01 to 86400");
  return std::nullopt;
}

std::optional<bool> Block::flag(std::string_view keywords, std::string_view target) {
  const Directive* directive = take_single(keywords, target);
  if (directive == nullptr) return std::nullopt;
  if (directive->values.empty()) return true;
  const std::optional<bool> value = base::parse_bool(directive->value());
  if (!value) conversion_.expected_or_ignored(*directive, "yes, no, on, off, 1 or 0");
  return value;
}

void Block::finish(std::span<const Disposal> disposals) {
  for (std::size_t at = 0; at < directives_.size() && !conversion_.failed(); ++at) {
    if (taken_[at]) continue;
    const Directive& directive = directives_[at];
    const auto row = std::find_if(disposals.begin(), disposals.end(), [&](const Disposal& item) {
      return disposes_of(item, directive.keyword);
    });
    if (row == disposals.end()) {
      conversion_.refuse_unknown(directive);
    } else {
      conversion_.note_block(directive, row->outcome, row->reason);
    }
  }
}

int number_in(Conversion& conversion, const Directive& directive, std::string_view text,
              Bounds bounds) {
  const std::optional<int> number = base::parse_integer<int>(text);
  if (number && *number >= bounds.lowest && *number <= bounds.highest) return *number;
  conversion.expected(directive,
                      base::cat("a whole number from ", bounds.lowest, " to ", bounds.highest));
  return bounds.lowest;
}

std::optional<int> number_or_ignored(Conversion& conversion, const Directive& directive,
                                     std::string_view text, Bounds bounds) {
  const std::optional<int> number = base::parse_integer<int>(text);
  if (number && *number >= bounds.lowest && *number <= bounds.highest) return number;
  conversion.expected_or_ignored(
      directive, base::cat("a whole number from ", bounds.lowest, " to ", bounds.highest));
  return std::nullopt;
}

Words command_in(Conversion& conversion, const Directive& directive, std::string_view text) {
  if (has_shell_syntax(text)) {
    conversion.expected(directive,
                        "a program and its arguments, not shell syntax; move the command into a "
                        "script, or write \"/bin/sh -c 'COMMAND'\"");
  }
  const std::optional<Words> words = split_command(text);
  if (words && !words->empty() && !words->front().empty()) return *words;
  conversion.expected(directive, words ? "a command" : "a closing quote in the command");
  return {"false"};
}

std::string interface_in(Conversion& conversion, const Directive& directive,
                         std::string_view text) {
  constexpr std::size_t kLongestName = 15;
  if (!is_made_of(text, "._-@+") || text.size() > kLongestName) {
    conversion.expected(directive, "the name of an interface");
  }
  return std::string(text);
}

}  // namespace systole::importer
