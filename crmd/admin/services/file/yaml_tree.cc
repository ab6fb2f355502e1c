#include "crmd/admin/services/file/yaml_tree.h"

#include <yaml-cpp/emitter.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>
#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <sstream>

#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

constexpr std::size_t kLargestYaml = 1 << 20;
constexpr std::size_t kDeepestNesting = 8;
/// With the copies that anchors and aliases make.
constexpr std::size_t kLargestTree = 16 << 20;

/// An exception is the only way to stop yaml-cpp's parser. parse_yaml() catches it.
[[noreturn]] void refuse_yaml(int line, const std::string& message) {
  YAML::Mark mark;
  mark.line = line - 1;
  throw YAML::ParserException(mark, message);
}

/// The lines of a file, in which yaml-cpp's columns count. Of UTF-16, only the ASCII is right.
std::vector<std::string> lines_of_yaml(std::string text) {
  std::erase(text, '\0');
  for (const std::string_view order_mark : {"\xEF\xBB\xBF", "\xFF\xFE", "\xFE\xFF"}) {
    if (text.starts_with(order_mark)) text.erase(0, order_mark.size());
  }
  std::istringstream stream(text);
  std::vector<std::string> lines;
  for (std::string line; std::getline(stream, line);) lines.push_back(line);
  return lines;
}

/// The position after the quote that ends a scalar, or npos.
std::size_t find_closing_quote(std::string_view line, std::size_t from, char quote) {
  for (std::size_t at = from; at < line.size(); ++at) {
    const bool is_escape = quote == '"' ? line[at] == '\\' : line.substr(at, 2) == "''";
    if (is_escape) {
      ++at;
    } else if (line[at] == quote) {
      return at + 1;
    }
  }
  return std::string_view::npos;
}

/// Whether the scalar at `mark` begins with a quote that has no partner. yaml-cpp would read on
/// to the next quote or to the end of the file, but YAML lets a scalar continue only in lines that
/// are indented more than its key.
bool has_unclosed_quote(const std::vector<std::string>& lines, const YAML::Mark& mark,
                        int key_column) {
  constexpr std::size_t kNone = std::string::npos;
  auto number = static_cast<std::size_t>(mark.line);
  if (number >= lines.size()) return false;
  const std::string& first = lines[number];
  auto at = static_cast<std::size_t>(mark.column);
  // An anchor or a tag may come first.
  while (at < first.size() && (first[at] == '&' || first[at] == '!'))
    at = first.find_first_not_of(' ', first.find(' ', at));
  if (at >= first.size() || (first[at] != '"' && first[at] != '\'')) return false;
  if (find_closing_quote(first, at + 1, first[at]) != kNone) return false;
  while (++number < lines.size()) {
    const std::string& line = lines[number];
    const std::size_t indentation = line.find_first_not_of(" \t\r");
    if (indentation == kNone) continue;
    if (static_cast<int>(indentation) <= key_column) return true;
    const std::size_t end = find_closing_quote(line, 0, first[at]);
    // A quote that text follows is the beginning of another scalar.
    if (end != kNone) return end < line.size() && line.find_first_of(" \t\r,]}", end) != end;
  }
  return true;
}

class TreeBuilder final : public YAML::EventHandler {
 public:
  explicit TreeBuilder(std::vector<std::string> lines) : lines_(std::move(lines)) {}

  YamlNode take_root() { return std::move(root_); }

  void OnDocumentStart(const YAML::Mark& /*mark*/) override {}
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    finish(make(YamlNode::Type::kNull, mark, "?"), anchor);
  }
  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& value) override {
    if (!open_.empty() && open_.back().is_block_map && !open_.back().key)
      open_.back().key_column = mark.column;
    if (has_unclosed_quote(lines_, mark, key_column()))
      refuse_yaml(mark.line + 1, "a quote begins here, but is not closed; add the closing quote");
    YamlNode node = make(YamlNode::Type::kScalar, mark, tag);
    node.text = value;
    finish(std::move(node), anchor);
  }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    const auto found = anchors_.find(anchor);
    if (found == anchors_.end())
      refuse_yaml(mark.line + 1, "the alias refers to a value that contains it");
    count(found->second, open_.size(), mark.line + 1);
    finish(found->second, YAML::NullAnchor);
  }
  void OnSequenceStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value /*style*/) override {
    open_.push_back({make(YamlNode::Type::kList, mark, tag), anchor, key_column()});
  }
  void OnMapStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value style) override {
    open_.push_back({make(YamlNode::Type::kMap, mark, tag), anchor, key_column(),
                     style != YAML::EmitterStyle::Flow});
  }
  void OnSequenceEnd() override { OnMapEnd(); }
  void OnMapEnd() override {
    Open last = std::move(open_.back());
    open_.pop_back();
    finish(std::move(last.node), last.anchor);
  }

 private:
  struct Open {
    YamlNode node;
    YAML::anchor_t anchor = YAML::NullAnchor;
    int key_column = -1;  ///< of the last key outside of brackets, here or in a parent
    bool is_block_map = false;
    std::optional<YamlNode> key{};       ///< whose value comes next
    std::map<std::string, int> lines{};  ///< of its keys
  };

  int key_column() const { return open_.empty() ? -1 : open_.back().key_column; }

  void count(const YamlNode& node, std::size_t depth, int line) {
    bytes_ += sizeof node + node.key.size() + node.text.size();
    if (depth > kDeepestNesting) refuse_yaml(line, "the values are nested too deeply");
    if (bytes_ > kLargestTree) refuse_yaml(line, "the file has too many values or aliases");
    for (const YamlNode& child : node.children) count(child, depth + 1, line);
  }

  YamlNode make(YamlNode::Type type, const YAML::Mark& mark, const std::string& tag) {
    YamlNode node{type, mark.line + 1};
    if (tag != "?" && tag != "!" && tag != "tag:yaml.org,2002:str")
      refuse_yaml(node.line, base::cat("the tag ", tag, " has no meaning here"));
    count(node, open_.size(), node.line);
    return node;
  }

  void finish(YamlNode node, YAML::anchor_t anchor) {
    if (anchor != YAML::NullAnchor) {
      count(node, 0, node.line);
      anchors_[anchor] = node;
    }
    if (open_.empty()) {
      if (node.type == YamlNode::Type::kNull) return;
      if (root_.type != YamlNode::Type::kNull)
        refuse_yaml(node.line, "a second document begins here, but the file may have only one");
      root_ = std::move(node);
      return;
    }
    Open& parent = open_.back();
    if (parent.node.type == YamlNode::Type::kMap && !parent.key)
      return accept_key(parent, std::move(node));
    if (parent.key) {
      node.key = parent.key->text;
      node.line = parent.key->line;
      parent.key.reset();
    }
    parent.node.children.push_back(std::move(node));
  }

  static void accept_key(Open& map, YamlNode key) {
    if (key.type != YamlNode::Type::kScalar)
      refuse_yaml(key.line, "a key must be a name; is this a template that was not filled in?");
    const auto [first, is_new] = map.lines.emplace(key.text, key.line);
    if (!is_new)
      refuse_yaml(key.line, base::cat("the key '", key.text, "' is in line ", first->second,
                                      " already; remove one, or write several values as a list"));
    map.key = std::move(key);
  }

  std::vector<std::string> lines_;
  YamlNode root_;
  std::vector<Open> open_;
  std::map<YAML::anchor_t, YamlNode> anchors_;
  std::size_t bytes_ = 0;
};

/// yaml-cpp takes a carriage return for the end of a line only before a line feed. It also reads a
/// line that is indented with a tab as one without indentation.
base::Result<void> prepare_lines(std::string& text) {
  if (text.find('\n') == std::string::npos) std::ranges::replace(text, '\r', '\n');
  std::istringstream lines(text);
  int number = 1;
  for (std::string line; std::getline(lines, line); ++number) {
    if (line.find("\u00A0") < line.find_first_of("#'\""))
      return error_at(number, "it has a no-break space; replace that with an ordinary one");
    const std::size_t first = line.find_first_not_of(" \t\r");
    if (first != std::string::npos && line[first] != '#' && line.find('\t') < first &&
        !text.starts_with('{'))
      return error_at(number, "YAML allows no tab before a key; indent with spaces");
  }
  return {};
}

}  // namespace

bool is_conflict_marker(std::string_view line) {
  const std::string_view word = line.substr(0, line.find_first_of(" \r"));
  return word == "<<<<<<<" || word == "|||||||" || word == "=======" || word == ">>>>>>>";
}

base::Error error_at(int line, std::string_view message) {
  return {base::Errc::kInvalidArgument, base::cat("line ", line, ": ", message)};
}

base::Result<YamlNode> parse_yaml(std::string text) {
  if (text.size() > kLargestYaml) return {base::Errc::kTooLarge, "the file is larger than 1 MiB"};
  if (const auto prepared = prepare_lines(text); !prepared) return prepared.error();
  std::istringstream stream(text);
  std::vector<std::string> lines = lines_of_yaml(text);
  if (const auto marker = std::ranges::find_if(lines, is_conflict_marker); marker != lines.end()) {
    return error_at(static_cast<int>(marker - lines.begin()) + 1,
                    "this is a conflict marker; finish the merge first");
  }
  TreeBuilder builder(std::move(lines));
  try {
    // Each empty document counts towards the limit, so the loop ends even if the parser is stuck.
    for (YAML::Parser parser(stream); parser.HandleNextDocument(builder);) {
    }
  } catch (const YAML::Exception& error) {
    return error_at(std::max(error.mark.line, 0) + 1, error.msg);
  }
  return builder.take_root();
}

std::string yaml_scalar(const std::string& text) {
  // Ansible reads YAML 1.1, in which these are booleans, and "1:2:3" is a number.
  const bool is_boolean =
      std::ranges::count(base::split("y n yes no on off", " "), base::to_lower(text)) > 0;
  const bool is_number = text.find(':') != std::string::npos &&
                         text.find_first_not_of("0123456789:") == std::string::npos;
  YAML::Emitter emitter;
  if (is_boolean || is_number) emitter << YAML::DoubleQuoted;
  emitter << text;
  return emitter.c_str();
}

std::string yaml_entry(const YamlNode& node, std::size_t indentation) {
  using enum YamlNode::Type;
  const std::string head = base::cat(std::string(indentation, ' '), yaml_scalar(node.key), ":");
  if (node.type == kNull) return head + " null\n";
  if (node.type == kScalar) return base::cat(head, " ", yaml_scalar(node.text), "\n");
  if (node.children.empty()) return head + (node.type == kMap ? " {}\n" : " []\n");
  std::string text = head + "\n";
  for (const YamlNode& child : node.children) {
    if (node.type == kMap) {
      text += yaml_entry(child, indentation + 2);
    } else if (child.type == kScalar) {
      text += base::cat(std::string(indentation + 2, ' '), "- ", yaml_scalar(child.text), "\n");
    } else {
      const std::size_t begin = text.size();
      for (const YamlNode& entry : child.children) text += yaml_entry(entry, indentation + 4);
      text[begin + indentation + 2] = '-';
    }
  }
  return text;
}

}  // namespace systole::crmd::services
