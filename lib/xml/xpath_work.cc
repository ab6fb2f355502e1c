#include "lib/xml/xpath_work.h"

#include <libxml/xpath.h>
#include <libxml/xpathInternals.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

#include "lib/base/check.h"
#include "lib/base/strings.h"
#include "lib/xml/characters.h"

namespace systole::xml {
namespace {

constexpr std::string_view kSpace = " \t\r\n";

bool contains(auto&& names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

bool is_in_name(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '-' || c == '.' ||
         is_high(c);
}

// Reads a condition, from behind its "[".
class Condition {
 public:
  explicit Condition(std::string_view text) : rest_(text) {}

  /// Takes everything up to the "]" that ends it; false when it is not plain.
  bool take_plain() {
    for (skip_space(); !rest_.empty(); skip_space()) {
      if (take("]")) {
        skip_space();
        return true;
      }
      if (!take_token()) return false;
    }
    return false;
  }
  std::string_view rest() const { return rest_; }

 private:
  bool take_token() {
    const char c = rest_.front();
    if (c == '\'' || c == '"') return take_literal(c);
    if (take("@")) return follows_operand_ = !take_name().empty();
    if (std::isdigit(static_cast<unsigned char>(c)) != 0) {
      take_name();
      return follows_operand_ = true;
    }
    if (is_in_name(c) && c != '.' && c != '-') return take_word();
    constexpr std::string_view kSigns = "=!<>+-(),";
    if (kSigns.find(c) == std::string_view::npos) return false;
    follows_operand_ = take(")");
    if (!follows_operand_) rest_.remove_prefix(1);
    return true;
  }

  bool take_literal(char quote) {
    const std::size_t end = rest_.find(quote, 1);
    if (end == std::string_view::npos) return false;
    rest_.remove_prefix(end + 1);
    return follows_operand_ = true;
  }

  // Where no operator can be, "or" is a child of that name.
  bool take_word() {
    constexpr std::array<std::string_view, 4> kOperators = {"and", "or", "div", "mod"};
    constexpr std::array<std::string_view, 5> kNodes = {"id", "text", "node", "comment",
                                                        "processing-instruction"};
    // Others look at the text of everything inside when they are asked of nothing.
    constexpr std::array<std::string_view, 4> kOfNothing = {"position", "last", "true", "false"};
    const std::string_view word = take_name();
    if (std::exchange(follows_operand_, false)) return contains(kOperators, word);
    skip_space();
    if (contains(kNodes, word) || !take("(")) return false;
    skip_space();
    return !rest_.starts_with(")") || contains(kOfNothing, word);
  }

  std::string_view take_name() {
    const auto end = std::find_if_not(rest_.begin(), rest_.end(), is_in_name);
    const std::string_view name(rest_.begin(), end);
    rest_.remove_prefix(name.size());
    return name;
  }

  bool take(std::string_view sign) {
    if (!rest_.starts_with(sign)) return false;
    rest_.remove_prefix(sign.size());
    return true;
  }

  void skip_space() {
    rest_.remove_prefix(std::min(rest_.find_first_not_of(kSpace), rest_.size()));
  }

  std::string_view rest_;
  bool follows_operand_ = false;
};

// Whether a step without its conditions goes to children or attributes.
bool goes_down(std::string_view step) {
  if (step.starts_with('@')) step.remove_prefix(1);
  return step == "*" || (!step.empty() && step.front() != '.' &&
                         std::all_of(step.begin(), step.end(), is_in_name));
}

// How the work of a function depends on the texts that it is given.
enum class Work { kEachOnce, kFirstWithOthers };

// Characters that are looked at in the time of a step.
constexpr unsigned long kCharactersInStep = 16;

template <xmlXPathFunction kFunction, Work kWork>
void counted(xmlXPathParserContext* parser, int count) {
  CHECK(count <= parser->valueNr);
  unsigned long first = 0;
  unsigned long others = 0;
  for (int i = 0; i < count; ++i) {
    xmlXPathObject*& argument = parser->valueTab[parser->valueNr - count + i];
    if (argument->type == XPATH_NODESET) argument = xmlXPathConvertString(argument);
    CHECK(argument != nullptr);
    if (argument->type != XPATH_STRING) continue;
    (i == 0 ? first : others) += view(argument->stringval).size();
  }
  // libxml2 keeps the last one here, too.
  if (count > 0) parser->value = parser->valueTab[parser->valueNr - 1];
  const unsigned long characters =
      kWork == Work::kEachOnce ? first + others : first * std::max(others, 1UL);
  xmlXPathContext& context = *parser->context;
  const unsigned long steps = characters / kCharactersInStep;
  if (steps > context.opLimit - std::min(context.opCount, context.opLimit)) {
    xmlXPathErr(parser, XPATH_OP_LIMIT_EXCEEDED);
    return;
  }
  context.opCount += steps;
  kFunction(parser, count);
}

struct Function {
  const char* name;
  xmlXPathFunction counted;
};

constexpr std::string_view kCountedSuffix = "-counted";

constexpr std::array kOnTexts = {
    Function{"concat", counted<xmlXPathConcatFunction, Work::kEachOnce>},
    Function{"contains", counted<xmlXPathContainsFunction, Work::kFirstWithOthers>},
    Function{"normalize-space", counted<xmlXPathNormalizeFunction, Work::kEachOnce>},
    Function{"starts-with", counted<xmlXPathStartsWithFunction, Work::kEachOnce>},
    Function{"string-length", counted<xmlXPathStringLengthFunction, Work::kEachOnce>},
    Function{"substring", counted<xmlXPathSubstringFunction, Work::kEachOnce>},
    Function{"substring-after", counted<xmlXPathSubstringAfterFunction, Work::kFirstWithOthers>},
    Function{"substring-before", counted<xmlXPathSubstringBeforeFunction, Work::kFirstWithOthers>},
    Function{"translate", counted<xmlXPathTranslateFunction, Work::kFirstWithOthers>},
};

}  // namespace

std::vector<std::string_view> alternatives_of(std::string_view expression) {
  std::vector<std::string_view> out;
  std::size_t begin = 0;
  int depth = 0;
  for (std::size_t i = 0; i < expression.size(); ++i) {
    const char c = expression[i];
    if (c == '\'' || c == '"') {
      i = std::min(expression.find(c, i + 1), expression.size() - 1);
    } else if (c == '[' || c == '(') {
      ++depth;
    } else if (c == ']' || c == ')') {
      --depth;
    } else if (c == '|' && depth == 0) {
      out.push_back(expression.substr(begin, i - begin));
      begin = i + 1;
    }
  }
  out.push_back(expression.substr(begin));
  return out;
}

std::size_t plain_part(std::string_view path) {
  std::size_t plain = 0;
  std::string_view rest = path;
  for (int slashes = 2; slashes > 0 && rest.starts_with('/'); --slashes) rest.remove_prefix(1);
  while (true) {
    const std::string_view step = rest.substr(0, rest.find_first_of("/["));
    if (!goes_down(base::trim(step))) return plain;
    rest.remove_prefix(step.size());
    while (rest.starts_with('[')) {
      Condition condition(rest.substr(1));
      if (!condition.take_plain()) return plain;
      rest = condition.rest();
    }
    if (rest.empty()) return path.size();
    // An attribute that was found stands for its element, from which the next step would start.
    if (!rest.starts_with('/') || base::trim(step).starts_with('@')) return plain;
    plain = path.size() - rest.size();
    rest.remove_prefix(1);
  }
}

void count_work_on_texts(xmlXPathContext* context) {
  for (const Function& function : kOnTexts) {
    const std::string name = base::cat(function.name, kCountedSuffix);
    CHECK(xmlXPathRegisterFunc(context, reinterpret_cast<const xmlChar*>(name.c_str()),
                               function.counted) == 0);
  }
}

std::string with_counted_functions(std::string_view expression) {
  std::string out;
  char quote = 0;
  for (const char c : expression) {
    if (quote != 0) {
      if (c == quote) quote = 0;
    } else if (c == '\'' || c == '"') {
      quote = c;
    } else if (c == '(') {
      // Only the end of the name counts, because libxml2 needs no space behind an operator.
      out.erase(out.find_last_not_of(kSpace) + 1);
      const auto is_called = [&](const Function& function) { return out.ends_with(function.name); };
      if (std::ranges::any_of(kOnTexts, is_called)) out += kCountedSuffix;
    }
    out += c;
  }
  return out;
}

}  // namespace systole::xml
