#include "lib/import/patterns.h"

#include <array>
#include <cstdint>
#include <utility>

#include "lib/base/strings.h"
#include "lib/import/words.h"

namespace systole::importer {
namespace {

struct PerlEscape {
  char letter;
  /// What stands for it between brackets.
  std::string_view members;
};

constexpr std::array kPerlEscapes = {PerlEscape{'d', "0-9"},        PerlEscape{'s', "[:space:]"},
                                     PerlEscape{'w', "[:alnum:]_"}, PerlEscape{'n', "\n"},
                                     PerlEscape{'r', "\r"},         PerlEscape{'t', "\t"}};

std::string_view members_of(char letter) {
  for (const PerlEscape& escape : kPerlEscapes) {
    if (escape.letter == letter) return escape.members;
  }
  return {};
}

bool is_letter(char c) {
  return is_made_of({&c, 1}, "") && !base::is_digit(c);
}

char other_case(char letter) {
  return static_cast<char>(letter ^ ('a' ^ 'A'));
}

/// Each function consumes one element from the front of `rest_`, and returns whether it is valid.
class PatternTranslator {
 public:
  explicit PatternTranslator(std::string_view perl) : rest_(perl), folds_case_(skip("(?i)")) {}

  std::optional<std::string> translate() {
    while (!rest_.empty()) {
      if (!element()) return std::nullopt;
    }
    return depth_ == 0 ? std::optional(out_) : std::nullopt;
  }

 private:
  bool skip(std::string_view prefix) {
    if (!rest_.starts_with(prefix)) return false;
    rest_.remove_prefix(prefix.size());
    return true;
  }

  char next() {
    const char c = rest_.front();
    rest_.remove_prefix(1);
    return c;
  }

  bool element() {
    const char c = next();
    if (c == '*' || c == '+' || c == '?') return repeat({&c, 1});
    if (c == '{' && !rest_.empty() && base::is_digit(rest_.front())) return bounds();
    can_repeat_ = std::string_view("(|^$").find(c) == std::string_view::npos;
    if (c == '\\') return escape();
    if (c == '[') return brackets();
    if (c == '(') {
      skip("?:");
      ++depth_;
    }
    if (c == ')' && --depth_ < 0) return false;
    if (c == '$') {
      out_ += "\n?$";  // In Perl it also matches before a final line end.
    } else if (folds_case_ && is_letter(c)) {
      out_ += base::cat('[', c, other_case(c), ']');
    } else {
      out_ += c == '{' ? std::string("\\{") : std::string(1, c);
    }
    return true;
  }

  bool repeat(std::string_view quantifier) {
    out_ += quantifier;
    skip("?");  // Whether a text matches does not depend on greed.
    return std::exchange(can_repeat_, false);
  }

  bool bounds() {
    const std::size_t end = rest_.find('}');
    if (end == std::string_view::npos) return false;
    const std::string inner(rest_.substr(0, end));
    rest_.remove_prefix(end + 1);
    const Words limits = split_fields(inner, ",");
    const auto lowest = base::parse_integer<std::uint8_t>(limits.front());
    const auto highest =
        limits.back().empty() ? lowest : base::parse_integer<std::uint8_t>(limits.back());
    return limits.size() <= 2 && lowest && highest && *lowest <= *highest &&
           repeat(base::cat("{", inner, "}"));
  }

  bool escape() {
    if (rest_.empty()) return false;
    const char c = next();
    if (c == 'b' || c == 'B') {
      can_repeat_ = false;
      out_ += base::cat('\\', c);
    } else if (c == 'D' || c == 'S' || c == 'W') {
      out_ += base::cat("[^", members_of(other_case(c)), "]");
    } else if (!members_of(c).empty()) {
      out_ += base::cat("[", members_of(c), "]");
    } else {
      out_ += literal_pattern({&c, 1});
      return !is_made_of({&c, 1}, "");
    }
    return true;
  }

  bool brackets() {
    out_ += skip("^") ? "[^" : "[";
    if (skip("]")) out_ += ']';
    // POSIX has no escapes in brackets: a hyphen is literal only at the end.
    bool has_hyphen = false;
    while (!skip("]")) {
      if (skip("\\-") || skip("-")) {
        has_hyphen = true;
      } else if (rest_.empty() || !bracket_member()) {
        return false;
      }
    }
    out_ += has_hyphen ? "-]" : "]";
    return true;
  }

  bool bracket_member() {
    for (const std::string_view name : {"[:alpha:]", "[:digit:]", "[:alnum:]", "[:space:]",
                                        "[:upper:]", "[:lower:]", "[:punct:]", "[:xdigit:]"}) {
      if (!skip(name)) continue;
      out_ += name;
      return true;
    }
    char first = next();
    if (first == '\\' && !rest_.empty()) {
      first = next();
      out_ += members_of(first);
      if (!members_of(first).empty()) return true;
      if (is_made_of({&first, 1}, "]^")) return false;
    }
    char last = first;
    if (rest_.size() > 1 && rest_[1] != ']' && skip("-")) last = next();
    if (first == '[' || last == '[' || last < first || (last != first && last == '\\'))
      return false;
    if ((first & 0x80) != 0) return false;  // The agent matches bytes, not characters.
    out_ += first == last ? base::cat(first) : base::cat(first, '-', last);
    if (folds_case_ && is_letter(first) && is_letter(last) && (first ^ last) < ('a' ^ 'A')) {
      out_ += base::cat(other_case(first), '-', other_case(last));
    }
    return true;
  }

  std::string_view rest_;
  bool folds_case_;
  std::string out_;
  int depth_ = 0;
  bool can_repeat_ = false;
};

}  // namespace

std::string literal_pattern(std::string_view text) {
  std::string pattern;
  for (const char c : text) {
    if (std::string_view(R"(\.[{()*+?^$|)").find(c) != std::string_view::npos) pattern += '\\';
    pattern += c;
  }
  return pattern;
}

std::optional<std::string> posix_pattern(std::string_view perl) {
  return PatternTranslator(perl).translate();
}

std::string escaped_bytes(std::string_view bytes) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  constexpr std::string_view kNamed = "\r\n\t\\";
  constexpr std::string_view kLetters = "rnt\\";
  std::string text;
  for (const char c : bytes) {
    const auto byte = static_cast<unsigned char>(c);
    if (const std::size_t at = kNamed.find(c); at != std::string_view::npos) {
      text += base::cat('\\', kLetters[at]);
    } else if (byte < ' ' || byte > '~') {
      text += base::cat("\\x", kDigits[byte / 16], kDigits[byte % 16]);
    } else {
      text += c;
    }
  }
  return text;
}

}  // namespace systole::importer
