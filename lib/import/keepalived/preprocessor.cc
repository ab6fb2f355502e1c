#include "lib/import/keepalived/preprocessor.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>

#include "lib/base/strings.h"
#include "lib/import/block.h"
#include "lib/import/braces.h"

namespace systole::importer {
namespace {

using base::cat;

constexpr int kDeepestExpansion = 32;
constexpr std::int64_t kLongestSequence = 4096;
constexpr int kMostIncludes = 1000;
/// What each expanded line counts in addition to its text.
constexpr std::size_t kBytesPerExpansion = 64;

/// The length of the parameter name at the front of `text`.
std::size_t name_length(std::string_view text) {
  std::size_t length = 0;
  while (length < text.size() && is_made_of(text.substr(length, 1), "_")) ++length;
  return length;
}

/// The items of a list that commas separate outside of braces.
Words list_items(std::string_view text) {
  Words items(1);
  bool in_braces = false;
  for (const char c : text) {
    if (c == '{' || c == '}') {
      in_braces = c == '{';
    } else if (c == ',' && !in_braces) {
      items.emplace_back();
    } else {
      items.back() += c;
    }
  }
  for (std::string& item : items) item = std::string(base::trim(item));
  return items;
}

class Preprocessor {
 public:
  Preprocessor(Conversion& conversion, const std::string& node)
      : conversion_(conversion), node_(node), parameters_({{"_INSTANCE", node}}) {}

  void read_file(const Source& source) {
    open_files_.push_back(source.path);
    const std::vector<Line> lines = conversion_.lines_of(source);
    for (std::size_t at = 0; at < lines.size() && !conversion_.failed(); ++at) {
      const Place place = lines[at].place;
      std::string text = code_of(lines[at]);
      // A definition keeps its line ends. Any other continued line is one line.
      const std::string_view joint = is_definition(text) ? "\n" : " ";
      while (text.ends_with('\\')) {
        text.pop_back();
        if (at + 1 < lines.size()) text += cat(joint, code_of(lines[++at]));
      }
      process(place, text);
    }
    open_files_.pop_back();
  }

  std::vector<Line> finish() {
    return conversion_.failed() ? std::vector<Line>() : std::move(out_);
  }

 private:
  static std::string code_of(const Line& line) {
    return cat(base::trim(without_comment(line.text, "#!")));
  }

  static bool is_definition(std::string_view text) {
    if (text.starts_with('@'))
      text = base::trim(text.substr(std::min(text.find_first_of(" \t"), text.size())));
    if (!text.starts_with('$')) return false;
    const std::size_t length = name_length(text.substr(1));
    return length > 0 && text.substr(length + 1).starts_with('=');
  }

  void process(Place place, std::string_view text) {
    text = base::trim(text);
    if (text.empty() || !conversion_.spend(place, text.size() + kBytesPerExpansion)) return;
    if (++depth_ > kDeepestExpansion) {
      conversion_.fail(place, "includes or parameters are nested too deeply, or form a loop");
    } else if (text.starts_with('@')) {
      condition(place, text);
    } else if (is_definition(text)) {
      const std::size_t equals = text.find('=');
      parameters_[cat(text.substr(1, equals - 1))] = text.substr(equals + 1);
      conversion_.note({place, "$NAME"}, Outcome::kConverted, "expanded");
    } else if (text.starts_with("~SEQ") || text.starts_with("~LST")) {
      repeat(place, text);
    } else if (const std::optional<std::string> expanded = substitute(place, text)) {
      for (const std::string_view line : base::split(*expanded, "\n")) process(place, line);
    } else if (!include(place, text)) {
      out_.push_back({place, cat(text)});
    }
    --depth_;
  }

  void condition(Place place, std::string_view text) {
    const std::size_t end = std::min(text.find_first_of(" \t"), text.size());
    const bool is_negated = text.starts_with("@^");
    const std::string_view written = text.substr(0, end).substr(is_negated ? 2 : 1);
    const std::string id = substitute(place, written).value_or(cat(written));
    if (node_.empty()) {
      return conversion_.fail(place, "the line depends on the node; name each node with --node");
    }
    // keepalived's default id is the host name without its domain.
    const bool applies = (id == node_ || id == node_.substr(0, node_.find('.'))) != is_negated;
    conversion_.note({place, "@ID"}, Outcome::kConverted,
                     cat(applies ? "applies to " : "does not apply to ", node_));
    if (applies) process(place, text.substr(end));
  }

  /// `text` with its defined parameters replaced once. Nothing if it has none.
  std::optional<std::string> substitute(Place place, std::string_view text) {
    std::string result;
    bool changed = false;
    for (std::size_t at = text.find('$'); at != text.npos && !conversion_.failed();
         at = text.find('$')) {
      result += text.substr(0, at);
      text.remove_prefix(at + 1);
      const std::size_t brace = text.starts_with('{') ? 1 : 0;
      const std::string name(text.substr(brace, name_length(text.substr(brace))));
      const bool is_closed = brace == 0 || text.substr(1 + name.size()).starts_with('}');
      const std::optional<std::string> value = value_of(place, name);
      if (!value || !is_closed) {
        result += '$';
        continue;
      }
      conversion_.spend(place, value->size());
      result += *value;
      text.remove_prefix(name.size() + 2 * brace);
      changed = true;
    }
    return changed ? std::optional(cat(result, text)) : std::nullopt;
  }

  std::optional<std::string> value_of(Place place, const std::string& name) {
    if (is_one_of(name, "_RANDOM _ENV") || (name == "_INSTANCE" && node_.empty())) {
      conversion_.fail(place, cat("the value of $", name, " is not known; write it into the file"));
    }
    if (name == "_HASH" || name == "_BANG") return name == "_HASH" ? "#" : "!";
    if (name == "_PWD") {
      std::string_view folder = folder_of(conversion_.path_of(place));
      if (folder.starts_with(conversion_.options().root))
        folder.remove_prefix(conversion_.options().root.size());
      return folder.empty() ? "." : cat(folder.substr(0, folder.size() - 1));
    }
    const auto found = parameters_.find(name);
    return found == parameters_.end() ? std::nullopt : std::optional(found->second);
  }

  /// The values of ~SEQ(NAME, [START, [STEP,]] END).
  Words sequence(const Directive& directive, const Words& items) {
    if (items.size() < 2 || items.size() > 4) {
      conversion_.expected(directive, "(NAME, [START, [STEP,]] END)");
      return {};
    }
    const auto number = [&](std::size_t at) -> std::int64_t {
      return number_in(conversion_, directive, items[at], {-2000000000, 2000000000});
    };
    const std::int64_t end = number(items.size() - 1);
    const std::int64_t start = items.size() > 2 ? number(1) : (end < 0 ? -1 : 1);
    const std::int64_t step = items.size() > 3 ? number(2) : (end < start ? -1 : 1);
    if (step == 0 || (end - start) / step >= kLongestSequence) {
      conversion_.fail(directive.place, "the range is too large; it has more than 4096 values");
    }
    Words values;
    for (std::int64_t value = start;
         !conversion_.failed() && (step > 0 ? value <= end : value >= end); value += step) {
      std::array<char, 24> digits{};
      const int radix = directive.keyword == "~SEQx" ? 16 : 10;
      values.emplace_back(digits.data(),
                          std::to_chars(digits.begin(), digits.end(), value, radix).ptr);
    }
    return values;
  }

  void repeat(Place place, std::string_view text) {
    const std::size_t open = text.find('(');
    const std::size_t close = text.find(')');
    const Directive directive{place, cat(text.substr(0, text.starts_with("~SEQx") ? 5 : 4))};
    if (close == text.npos || open > close)
      return conversion_.expected(directive, "a list in parentheses");
    std::string list(text.substr(open + 1, close - open - 1));
    for (int round = 0; round < kDeepestExpansion && list.find('$') != list.npos; ++round) {
      list = substitute(place, list).value_or(list);
    }
    Words values = list_items(list);
    const Words names = list_items(values.front());
    values = directive.keyword == "~LST" ? Words(values.begin() + 1, values.end())
                                         : sequence(directive, values);
    conversion_.note(directive, Outcome::kConverted, "expanded");
    for (const std::string& value : values) {
      if (!conversion_.spend(place, kBytesPerExpansion * names.size())) return;
      Words fields = list_items(value);
      fields.resize(names.size());
      for (std::size_t at = 0; at < names.size(); ++at) parameters_[names[at]] = fields[at];
      process(place, text.substr(close + 1));
    }
    for (const std::string& name : names) parameters_.erase(name);
  }

  /// Returns whether the line is an include.
  bool include(Place place, std::string_view text) {
    const std::size_t end = std::min(text.find_first_of(" \t"), text.size());
    const Directive directive{place, cat(text.substr(0, end))};
    if (!is_one_of(directive.keyword, "include includer includem includew includeb includea"))
      return false;
    const std::string_view name = unquoted(base::trim(text.substr(end)));
    if (name.empty()) conversion_.expected(directive, "a file name");
    if (++includes_ > kMostIncludes)
      conversion_.fail(place, "the configuration is too large; it has more than 1000 includes");
    if (conversion_.failed()) return true;
    const std::string pattern = conversion_.locate(place, name);
    const bool has_wildcard = name.find_first_of("*?[{") != name.npos;
    // Each pair of braces multiplies the work of the search, and so does each level with a
    // wildcard.
    if (std::count(name.begin(), name.end(), '{') > 4 ||
        std::count(name.begin(), name.end(), '*') > 4) {
      conversion_.expected(directive, "a pattern with at most four stars and four pairs of braces");
      return true;
    }
    const Words paths = has_wildcard ? conversion_.files().match(pattern) : Words{pattern};
    if (paths.empty() && is_one_of(directive.keyword, "includem includew includea")) {
      conversion_.fail(place, "no file matches; see the option --root");
    }
    conversion_.note(directive, paths.empty() ? Outcome::kDropped : Outcome::kConverted,
                     paths.empty() ? "no file matches; see the option --root" : "expanded");
    for (const std::string& path : paths) include_file(directive, path);
    return true;
  }

  void include_file(const Directive& directive, const std::string& path) {
    const Place place = directive.place;
    if (std::find(open_files_.begin(), open_files_.end(), path) != open_files_.end()) {
      conversion_.fail(place, cat("the includes form a loop: ", path, " includes itself"));
    }
    if (!conversion_.spend(place, 16 * kBytesPerExpansion)) return;
    const base::Result<std::string> text = conversion_.files().read(path);
    if (!text) {
      // The path is the rest of the line, which may have been joined with a password.
      const bool is_one_word = path.find_first_of(" \t") == std::string::npos;
      const std::string problem =
          cat("cannot read the include", is_one_word ? ": " + text.error().message : "");
      if (is_one_of(directive.keyword, "include includeb")) {
        return conversion_.refuse_unless_lenient(directive, problem);
      }
      return conversion_.fail(place, problem);
    }
    read_file({path, *text});
  }

  Conversion& conversion_;
  const std::string& node_;
  std::map<std::string, std::string> parameters_;
  Words open_files_;
  int depth_ = 0;
  int includes_ = 0;
  std::vector<Line> out_;
};

}  // namespace

std::vector<Line> preprocess_keepalived(Conversion& conversion, const Source& source,
                                        const std::string& node) {
  Preprocessor preprocessor(conversion, node);
  preprocessor.read_file(source);
  return preprocessor.finish();
}

}  // namespace systole::importer
