#include "lib/import/braces.h"

#include <algorithm>

#include "lib/base/strings.h"

namespace systole::importer {
namespace {

constexpr std::size_t kDeepestBlock = 16;

/// The index of the quote that closes the one at `open`, or the size of `text`.
std::size_t closing_quote(std::string_view text, std::size_t open) {
  std::size_t at = open + 1;
  while (at < text.size() && text[at] != '"') at += text[at] == '\\' ? 2 : 1;
  return std::min(at, text.size());
}

class BraceParser {
 public:
  BraceParser(Conversion& conversion, std::string_view symbols)
      : conversion_(conversion), word_ends_(base::cat(" \t{}", symbols)) {}

  void read(const Line& line) {
    conversion_.require_text(line.place, line.text);
    in_directive_ = false;
    std::string_view rest = base::trim(line.text);
    while (!rest.empty() && conversion_.spend(line.place, sizeof(std::string))) {
      rest = base::trim(rest.substr(read_token(line.place, rest)));
    }
  }

  std::vector<Directive> finish() {
    while (open_.size() > 1 && !conversion_.failed()) {
      conversion_.expected_or_ignored({open_.back().place, "{"}, "a '}' that closes this block",
                                      Outcome::kApproximated);
      close_block({});
    }
    return conversion_.failed() ? std::vector<Directive>() : std::move(open_.front().children);
  }

 private:
  bool expects_password() const {
    if (!in_directive_) return false;
    const Directive& last = open_.back().children.back();
    return last.keyword == "auth_pass" && last.values.empty();
  }

  /// Returns the length of the token at the front of `text`.
  std::size_t read_token(Place place, std::string_view text) {
    std::size_t length = 1;
    if (expects_password() && text.front() != '"') {
      // After a brace in a password, the rest of it would appear in the report as a keyword.
      length = std::min(text.find_first_of(" \t"), text.size());
      add_word(place, text.substr(0, length));
    } else if (text.front() == '{') {
      open_block(place);
    } else if (text.front() == '}') {
      close_block(place);
    } else if (text.front() == '"') {
      const std::size_t close = closing_quote(text, 0);
      if (close == text.size()) conversion_.fail(place, "expected a closing double quote");
      add_word(place, text.substr(1, close - 1));
      length = std::min(close + 1, text.size());
    } else {
      length = std::clamp<std::size_t>(text.find_first_of(word_ends_), 1, text.size());
      add_word(place, text.substr(0, length));
    }
    return length;
  }

  void add_word(Place place, std::string_view word) {
    std::vector<Directive>& siblings = open_.back().children;
    if (in_directive_) {
      siblings.back().values.emplace_back(word);
    } else {
      siblings.push_back({place, std::string(word)});
    }
    in_directive_ = can_open_ = true;
  }

  void open_block(Place place) {
    if (!can_open_) return conversion_.fail(place, "expected a keyword before '{'");
    if (open_.size() > kDeepestBlock)
      return conversion_.fail(place, "blocks are nested too deeply");
    Directive directive = std::move(open_.back().children.back());
    open_.back().children.pop_back();
    open_.push_back(std::move(directive));
    in_directive_ = can_open_ = false;
  }

  void close_block(Place place) {
    if (open_.size() == 1) {
      in_directive_ = can_open_ = false;
      return conversion_.expected_or_ignored({place, "}"}, "a keyword, because no block is open");
    }
    Directive directive = std::move(open_.back());
    open_.pop_back();
    open_.back().children.push_back(std::move(directive));
    in_directive_ = can_open_ = false;
  }

  Conversion& conversion_;
  std::string word_ends_;
  /// The blocks that are open, below an unnamed one for the file.
  std::vector<Directive> open_ = std::vector<Directive>(1);
  /// The next word is a value of the last directive.
  bool in_directive_ = false;
  /// The last directive has no block yet.
  bool can_open_ = false;
};

}  // namespace

std::string_view without_comment(std::string_view text, std::string_view markers) {
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (markers.find(text[at]) != std::string_view::npos) return text.substr(0, at);
    if (text[at] == '"') at = closing_quote(text, at);
  }
  return text;
}

std::vector<Directive> parse_braces(Conversion& conversion, const std::vector<Line>& lines,
                                    std::string_view symbols) {
  BraceParser parser(conversion, symbols);
  for (const Line& line : lines) parser.read(line);
  return parser.finish();
}

}  // namespace systole::importer
