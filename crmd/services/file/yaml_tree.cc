#include "crmd/services/file/yaml_tree.h"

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

class TreeBuilder final : public YAML::EventHandler {
 public:
  YamlNode take_root() { return std::move(root_); }

  void OnDocumentStart(const YAML::Mark& /*mark*/) override {}
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    finish(make(YamlNode::Type::kNull, mark, "?"), anchor);
  }
  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& value) override {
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
    open_.push_back({make(YamlNode::Type::kList, mark, tag), anchor});
  }
  void OnMapStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value /*style*/) override {
    open_.push_back({make(YamlNode::Type::kMap, mark, tag), anchor});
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
    std::optional<YamlNode> key{};       ///< whose value comes next
    std::map<std::string, int> lines{};  ///< of its keys
  };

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

base::Error error_at(int line, std::string_view message) {
  return {base::Errc::kInvalidArgument, base::cat("line ", line, ": ", message)};
}

base::Result<YamlNode> parse_yaml(std::string text) {
  if (text.size() > kLargestYaml) return {base::Errc::kTooLarge, "the file is larger than 1 MiB"};
  if (const auto prepared = prepare_lines(text); !prepared) return prepared.error();
  std::istringstream stream(text);
  TreeBuilder builder;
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

}  // namespace systole::crmd::services
