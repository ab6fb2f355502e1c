#include "crmd/admin/services/file/object_settings.h"

#include <algorithm>
#include <array>
#include <map>

#include "crmd/admin/change/assignment.h"
#include "crmd/admin/change/editing.h"
#include "lib/base/strings.h"
#include "lib/base/written_time.h"
#include "lib/text/masking.h"
#include "lib/xml/document.h"
#include "lib/xml/name.h"

namespace systole::crmd::services {
namespace {

struct SetWord {
  std::string_view word;
  std::string_view tag;
};
constexpr std::array kSetWords = {SetWord{"parameter", change::kInstance},
                                  SetWord{"meta", change::kMeta},
                                  SetWord{"utilization", "utilization"}};

/// The other keys of the file, or the key of an operation, state these attributes.
constexpr std::string_view kNamingAttributes = "id class provider type name interval role";
/// These say how the cluster is being operated, which the file leaves alone.
constexpr std::array<std::string_view, 3> kOperatingKeys = {"meta target-role", "meta maintenance",
                                                            "meta is-managed"};

bool is_naming(std::string_view attribute) {
  return std::ranges::count(base::split(kNamingAttributes, " "), attribute) > 0;
}

std::string operation_key(xml::Element operation) {
  const std::string_view interval = operation.attribute_or("interval", "0");
  const auto length = base::parse_monitor_interval(interval);
  std::string key = base::cat("op ", operation.attribute_or("name", ""), " ",
                              length ? base::format_duration(*length) : std::string(interval));
  if (const auto role = operation.attribute("role")) key += base::cat(" ", *role);
  return key;
}

/// Whether the set has only names with values, which hold always.
bool is_plain_set(xml::Element set) {
  const auto pairs = set.children();
  return !set.attribute("score") && !set.attribute("id-ref") &&
         std::all_of(pairs.begin(), pairs.end(), [](xml::Element pair) {
           return pair.is("nvpair") && pair.attribute("name") && pair.attribute("value");
         });
}

/// The settings of an element, which may be null.
struct OwnSettings {
  std::map<std::string, std::string> values;
  std::map<std::string, xml::Element> operations;
  std::vector<std::string> others;

  explicit OwnSettings(xml::Element object) {
    if (!object) return;
    for (const xml::Attribute attribute : object.attributes()) {
      if (!is_naming(attribute.name)) values.emplace(attribute.name, attribute.value);
    }
    for (const xml::Element child : object.children()) {
      if (!child.is("primitive")) add(child);
    }
    for (const std::string_view key : kOperatingKeys) values.erase(std::string(key));
  }

 private:
  void add(xml::Element child) {
    const auto* set = std::ranges::find(kSetWords, child.name(), &SetWord::tag);
    if (child.is("operations") && !child.attribute("id-ref")) {
      for (const xml::Element each : child.children("op"))
        operations.emplace(operation_key(each), each);
    } else if (set != kSetWords.end() && is_plain_set(child)) {
      for (const xml::Element pair : child.children()) {
        const std::string_view name = pair.attribute_or("name", "");
        values.emplace(base::cat(set->word, " ", name),
                       text::mask_value(name, pair.attribute_or("value", "")));
      }
    } else {
      others.push_back(xml_line(child));
    }
  }
};

base::Error lacks_secret(const YamlNode& node) {
  return error_at(node.line,
                  "it has asterisks in the place of a secret that the cluster does not have");
}

base::Result<void> write_pair(xml::Element object, const SetWord& set, const std::string& name,
                              const YamlNode& node) {
  if (node.type == YamlNode::Type::kNull) {
    change::remove_value(object, set.tag, name);
    return {};
  }
  const auto present = change::value_of(object, set.tag, name);
  if (present && (*present == node.text || text::mask_value(name, *present) == node.text))
    return {};
  if (node.text.find(text::kMask) != std::string::npos) return lacks_secret(node);
  const auto done = change::assign(object, set.tag, {name, node.text});
  return done ? done : error_at(node.line, done.error().message);
}

base::Result<void> write_operation(xml::Element primitive, const YamlNode& node) {
  const std::vector<std::string_view> words = base::split(node.key, " ");
  const auto interval = words.size() > 2 ? base::intended_duration(words[2]) : std::nullopt;
  if (!primitive.is("primitive") || !interval || words.size() > 4 || !xml::is_name(words[1]))
    return error_at(node.line,
                    "name an operation of a member as in 'op monitor 10s' or 'op stop 0'");
  const xml::Document named = xml::Document::create("op");
  named.root().set_attribute("name", words[1]);
  named.root().set_attribute("interval", base::format_duration(*interval));
  if (words.size() == 4) named.root().set_attribute("role", words[3]);
  xml::Element operation = OwnSettings(primitive).operations[operation_key(named.root())];
  if (node.type == YamlNode::Type::kNull) {
    if (operation) operation.remove();
    return {};
  }
  if (!operation) {
    xml::Element list = primitive.first_child("operations");
    operation = change::append_with_id(
        list ? list : primitive.append("operations"), "op",
        base::cat(primitive.id(), "-", words[1], "-", base::format_duration(*interval)));
    for (const xml::Attribute each : named.root().attributes())
      operation.set_attribute(each.name, each.value);
  }
  return write_settings(operation, node);
}

base::Result<void> write_setting(xml::Element object, const YamlNode& node) {
  if (node.key.starts_with("op ")) return write_operation(object, node);
  if (node.key == "xml") {
    for (const YamlNode& each :
         node.type == YamlNode::Type::kList ? node.children : std::vector{node}) {
      if (auto done = write_xml_line(object, each); !done) return done;
    }
    return {};
  }
  if (node.type != YamlNode::Type::kScalar && node.type != YamlNode::Type::kNull)
    return error_at(node.line, base::cat("'", node.key, "' takes one value"));
  if (std::ranges::count(kOperatingKeys, node.key) > 0) {
    return error_at(node.line, base::cat("the file cannot set '", node.key,
                                         "', which is a part of the cluster's state"));
  }
  const std::size_t blank = node.key.find(' ');
  const auto* set = std::ranges::find(kSetWords, node.key.substr(0, blank), &SetWord::word);
  if (set != kSetWords.end() && blank != std::string::npos)
    return write_pair(object, *set, node.key.substr(blank + 1), node);
  const bool is_attribute =
      object.is("op") ? xml::is_name(node.key) && !is_naming(node.key) : node.key == "description";
  if (!is_attribute) {
    return error_at(node.line,
                    base::cat("unknown setting '", node.key,
                              "'; begin it with 'meta', 'parameter', 'utilization' or 'op'"));
  }
  if (node.type == YamlNode::Type::kNull) {
    object.remove_attribute(node.key);
  } else {
    object.set_attribute(node.key, node.text);
  }
  return {};
}

}  // namespace

YamlNode settings_between(xml::Element plain, xml::Element real, std::string key) {
  using enum YamlNode::Type;
  OwnSettings before(plain);
  const OwnSettings after(real);
  YamlNode settings{.type = kMap, .key = std::move(key)};
  for (const auto& [name, value] : after.values) {
    const auto old = before.values.extract(name);
    if (old.empty() || old.mapped() != value)
      settings.children.push_back({.type = kScalar, .key = name, .text = value});
  }
  for (const auto& gone : before.values) settings.children.push_back({.key = gone.first});
  for (const auto& [name, operation] : after.operations) {
    const auto old = before.operations.extract(name);
    YamlNode own = settings_between(old.empty() ? xml::Element() : old.mapped(), operation, name);
    if (old.empty() || !own.children.empty()) settings.children.push_back(std::move(own));
  }
  for (const auto& gone : before.operations) settings.children.push_back({.key = gone.first});
  YamlNode others{.type = kList, .key = "xml"};
  for (const std::string& line : after.others) {
    if (std::ranges::count(before.others, line) == 0)
      others.children.push_back({.type = kScalar, .text = line});
  }
  if (!others.children.empty()) settings.children.push_back(std::move(others));
  return settings;
}

base::Result<void> write_settings(xml::Element object, const YamlNode& settings) {
  if (settings.type != YamlNode::Type::kMap) {
    return error_at(settings.line, base::cat("'", settings.key,
                                             "' needs an indented 'NAME: VALUE' for each setting"));
  }
  for (const YamlNode& node : settings.children) {
    if (auto done = write_setting(object, node); !done) return done;
  }
  return {};
}

std::string xml_line(xml::Element element) {
  const xml::Document copy = xml::Document::copy_of(element);
  text::mask_xml(copy.root());
  return copy.compact();
}

bool have_same_meaning(xml::Element a, xml::Element b) {
  const auto without_ids = [](xml::Element element) {
    xml::Document copy = xml::Document::copy_of(element);
    for (xml::Element each : change::elements_in(copy.root())) {
      if (!each.is("resource_ref")) each.remove_attribute("id");
    }
    return copy;
  };
  return xml::same_content(without_ids(a).root(), without_ids(b).root());
}

base::Result<void> write_xml_line(xml::Element parent, const YamlNode& node) {
  const auto wanted = xml::Document::parse(node.text);
  if (!wanted)
    return error_at(node.line, base::cat("it needs one XML element: ", wanted.error().message));
  const xml::Element element = wanted->root();
  const std::string element_line = wanted->compact();
  xml::Element present;
  for (const xml::Element each : parent.children(element.name())) {
    if (have_same_meaning(each, element) || xml_line(each) == element_line) return {};
    if (!element.id().empty() && each.id() == element.id()) present = each;
  }
  if (node.text.find(text::kMask) != std::string::npos) return lacks_secret(node);
  parent.insert_copy(element, present);
  if (present) present.remove();
  return {};
}

}  // namespace systole::crmd::services
