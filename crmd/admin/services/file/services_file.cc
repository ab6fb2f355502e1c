#include "crmd/admin/services/file/services_file.h"

#include <algorithm>

#include "crmd/admin/change/assignment.h"
#include "crmd/admin/change/cluster_parts.h"
#include "crmd/admin/services/agent_text.h"
#include "crmd/admin/services/description.h"
#include "crmd/admin/services/file/yaml_tree.h"
#include "crmd/admin/services/service_index.h"
#include "lib/base/strings.h"
#include "lib/cib/services.h"
#include "lib/cli/json.h"
#include "lib/model/properties.h"
#include "lib/model/witness.h"
#include "lib/xml/clean_text.h"

namespace systole::crmd::services {
namespace {

using Type = YamlNode::Type;

constexpr int kFileVersion = 1;
/// These say how the cluster is being operated, which the file leaves alone.
constexpr std::string_view kOperatingProperties = "maintenance-mode stop-all-resources";
/// `fence add` and `cluster tune` work these out, and an old file must not take their values back.
constexpr std::string_view kDerivedProperties =
    "interlock stonith-timeout stonith-watchdog-timeout two-node-fencing-delay";

bool is_listed(std::string_view list, std::string_view name) {
  return std::ranges::count(base::split(list, " "), name) > 0;
}

bool may_be_in_file(const model::Property& property) {
  return !is_listed(kOperatingProperties, property.name) &&
         property.name != model::kWitnessProperty && !change::is_maintained_property(property.name);
}

base::Error unknown_key(const YamlNode& node, const facts::Names& known) {
  auto intended = facts::intended_name(node.key, known);
  for (const std::string& name : known) {
    if (node.key == name + "s" || node.key == name + "es" || node.key == "--" + name)
      intended = name;
  }
  return error_at(node.line, base::cat("unknown key '", node.key, "'; ",
                                       intended ? base::cat("did you mean '", *intended, "'?")
                                                : "the keys here are " + base::join(known, ", ")));
}

base::Result<std::string> scalar_of(const YamlNode& node, const std::string& key) {
  std::string text(base::trim(node.text));
  if (node.type != Type::kScalar || text.empty())
    return error_at(node.line, base::cat("'", key, "' needs a value as on the command line"));
  if (std::ranges::any_of(text, [](unsigned char c) { return c < ' ' && c != '\n' && c != '\t'; }))
    return error_at(node.line, base::cat("the value of '", key, "' has a control character"));
  return text;
}

bool takes_agent(const Word& word) {
  return word.option.value_name.starts_with("AGENT");
}

/// An agent's name as the key, with a map of its parameters.
base::Result<std::string> agent_of_map(const YamlNode& agent) {
  if (agent.type != Type::kMap && agent.type != Type::kNull)
    return error_at(agent.line, base::cat("'", agent.key,
                                          "' needs an indented 'NAME: VALUE' for each parameter"));
  change::Parameters parameters;
  for (const YamlNode& each : agent.children) {
    if (each.type != Type::kScalar)
      return error_at(each.line,
                      base::cat("'", each.key, "' needs one value; write \"\" for an empty one"));
    if (xml::clean_text(each.text) != each.text)
      return error_at(each.line,
                      base::cat("the value of '", each.key, "' has a control character"));
    parameters.emplace(each.key, each.text);
  }
  std::string text = agent_text(agent.key, parameters);
  const auto read = parse_agent_text(text);
  if (read && read->agent == agent.key && read->parameters == parameters) return text;
  return error_at(agent.line,
                  base::cat("'", agent.key, "' or one of its parameters has no valid name"));
}

base::Result<void> read_word(const YamlNode& node, const Word& word, Words& words) {
  const bool is_list = node.type == Type::kList;
  if (is_list && (word.form == Word::Form::kOne || word.form == Word::Form::kFlag))
    return error_at(node.line, base::cat("'", node.key, "' takes one value"));
  for (const YamlNode& each : is_list ? node.children : std::vector{node}) {
    if (each.type == Type::kMap && takes_agent(word)) {
      for (const YamlNode& agent : each.children) {
        const auto text = agent_of_map(agent);
        if (!text) return text.error();
        words.add(word, *text);
      }
      continue;
    }
    const auto text = scalar_of(each, node.key);
    if (!text) return text.error();
    const auto is_given = word.form == Word::Form::kFlag ? base::parse_bool(*text) : true;
    if (!is_given) return error_at(node.line, base::cat("'", node.key, "' takes true or false"));
    if (*is_given) words.add(word, *text);
  }
  return {};
}

base::Result<void> read_entries(const YamlNode& section, ServicesFile& file) {
  // A template that failed must not be read as the wish to remove everything.
  if (section.type != Type::kMap)
    return error_at(section.line,
                    "'services' needs an indented 'NAME:' for each service, or {} for none");
  const std::vector<Word> words = all_words();
  facts::Names keys(words.size());
  std::ranges::transform(words, keys.begin(), [](const Word& word) { return word.option.name; });
  keys.emplace_back(kSettingsKey);
  for (const YamlNode& service : section.children) {
    if (service.type != Type::kMap)
      return error_at(service.line,
                      base::cat("the service '", service.key,
                                "' needs indented keys, such as 'address:' and 'unit:'"));
    file.services.push_back({service.line, service.key});
    for (const YamlNode& node : service.children) {
      if (node.key == kSettingsKey) {
        file.further.services.emplace(service.key, node);
        continue;
      }
      const auto key = std::ranges::find(keys, node.key);
      if (key == keys.end()) return unknown_key(node, keys);
      if (auto done = read_word(node, words[key - keys.begin()], file.services.back().words); !done)
        return done;
    }
  }
  return {};
}

base::Result<void> read_properties(const YamlNode& section, ServicesFile& file) {
  if (section.type != Type::kMap && section.type != Type::kNull)
    return error_at(section.line, "'properties' needs an indented 'NAME: VALUE' for each property");
  for (const YamlNode& node : section.children) {
    const model::Property* property = model::find_property(node.key);
    if (property != nullptr && !may_be_in_file(*property))
      return error_at(node.line, base::cat("the file cannot set '", node.key,
                                           "', which is a part of the cluster's state"));
    const auto value = scalar_of(node, node.key);
    if (!value) return value.error();
    file.properties.push_back({node.line, node.key, *value});
  }
  return {};
}

std::string properties_text(xml::Element configuration) {
  const xml::Element section = configuration.first_child("crm_config");
  if (!section) return "";
  const auto lookup = [&](std::string_view name) {
    return change::value_of(section, change::kProperties, name);
  };
  std::string text;
  const auto add = [&](std::string_view name, std::string_view value) {
    if (!base::trim(value).empty())
      text += base::cat("  ", name, ": ", yaml_scalar(std::string(value)), "\n");
  };
  for (const model::Property& property : model::properties()) {
    const auto setting = model::find_setting(property, lookup);
    if (setting && may_be_in_file(property) && !is_listed(kDerivedProperties, property.name))
      add(setting->spelling, setting->value);
  }
  if (model::find_property("check-ignore") == nullptr)
    add("check-ignore", lookup("check-ignore").value_or(""));
  return text.empty() ? "" : "properties:\n" + text;
}

/// A map is easier to read than quotes inside of quotes.
YamlNode value_node(const Word& word, const std::string& value) {
  const auto agent = takes_agent(word) ? parse_agent_text(value).value_or({}) : AgentText();
  if (std::ranges::none_of(agent.parameters,
                           [](const auto& pair) { return needs_quotes(pair.second); }))
    return {.type = Type::kScalar, .text = word.form == Word::Form::kFlag ? "true" : value};
  YamlNode parameters{.type = Type::kMap, .key = agent.agent};
  for (const auto& [name, text] : agent.parameters)
    parameters.children.push_back({.type = Type::kScalar, .key = name, .text = text});
  return {.type = Type::kMap, .children = {parameters}};
}

std::string word_text(const Word& word, const std::vector<std::string>& values) {
  if (values.empty()) return "";
  YamlNode list{.type = Type::kList};
  for (const std::string& value : values) list.children.push_back(value_node(word, value));
  YamlNode& node = values.size() == 1 ? list.children.front() : list;
  node.key = word.option.name;
  return yaml_entry(node, 4);
}

cli::Json word_schema(const Word& word) {
  std::string help(word.option.help);
  std::ranges::replace(help, '\n', ' ');
  if (word.form == Word::Form::kFlag) return {{"description", help}, {"type", "boolean"}};
  cli::Json schema = {{"description", base::cat(word.option.value_name, ": ", help)},
                      {"type", "string"}};
  if (word.form == Word::Form::kOne) return schema;
  schema["type"] = cli::Json::array({"string", "array"});
  schema["items"]["type"] = cli::Json::array({"string", "integer"});
  if (takes_agent(word)) {
    schema["type"].push_back("object");
    schema["items"]["type"].push_back("object");
  }
  return schema;
}

cli::Json closed_object(cli::Json properties) {
  return {
      {"type", "object"}, {"properties", std::move(properties)}, {"additionalProperties", false}};
}

}  // namespace

bool is_services_file(std::string text) {
  // This leaves the ASCII of UTF-8 and UTF-16, without a byte order mark.
  std::erase_if(text, [](unsigned char c) { return c == 0 || c > '~'; });
  for (const std::string_view each : base::split(text, "\r\n")) {
    const std::string_view line = base::trim(each);
    if (line.empty() || line.starts_with('#') || is_conflict_marker(line)) continue;
    if (line.starts_with('<')) return false;
    const std::size_t colon = line.find(':');
    return line.find_first_of("-%{") == 0 ||
           (colon != std::string_view::npos &&
            base::split(line.substr(0, colon), " \t").size() == 1);
  }
  return false;
}

base::Result<ServicesFile> parse_services_file(const std::string& text) {
  const auto root = parse_yaml(text);
  if (!root) return root.error();
  const auto version = std::ranges::find(root->children, "version", &YamlNode::key);
  if (version != root->children.end() && version->text != base::cat(kFileVersion)) {
    return {base::Errc::kVersion,
            base::cat("line ", version->line, ": this release reads version ", kFileVersion,
                      " of the services file, not '", version->text, "'")};
  }
  if (root->type != Type::kMap)
    return error_at(std::max(root->line, 1),
                    "the file must begin with 'version: 1', and then have 'services:'");
  ServicesFile file;
  for (const YamlNode& node : root->children) {
    if (node.key == "version") continue;
    if (std::ranges::count(kFileSections, node.key, &FileSection::key) > 0) {
      file.further.sections.push_back(node);
      continue;
    }
    if (node.key != "services" && node.key != "properties") {
      facts::Names known = {"version", "properties", "services"};
      for (const FileSection& section : kFileSections) known.emplace_back(section.key);
      return unknown_key(node, known);
    }
    const auto done =
        node.key == "services" ? read_entries(node, file) : read_properties(node, file);
    if (!done) return done.error();
  }
  if (version == root->children.end())
    return error_at(root->line, "the file needs the line 'version: 1'");
  if (std::ranges::count(root->children, "services", &YamlNode::key) == 0)
    return error_at(root->line, "the file needs 'services:', with {} for none");
  return file;
}

std::string services_file_text(xml::Element configuration, const FurtherSettings& further) {
  std::string entries;
  std::vector<std::string> omitted;
  const ServiceIndex index(configuration);
  for (const cib::ServiceElements& each : cib::find_services(configuration)) {
    const Service service = index.read(std::string(each.main.id())).value_or({});
    const Description description = describe(service);
    if (description.described.empty()) {
      omitted.emplace_back(each.main.id());
      continue;
    }
    entries += base::cat("  ", yaml_scalar(service.name), ":\n");
    for (const Word& word : all_words()) entries += word_text(word, description.words.values(word));
    if (const auto own = further.services.find(service.name); own != further.services.end())
      entries += yaml_entry(own->second, 4);
    for (const Member& member : service.members) {
      if (!description.described.contains(member.id) && !member.is(model::AgentRole::kMirrorState))
        omitted.push_back(member.id);
    }
  }
  std::string text = base::cat("version: ", kFileVersion, "\n", properties_text(configuration),
                               entries.empty() ? "services: {}\n" : "services:\n", entries);
  for (const YamlNode& section : further.sections) text += yaml_entry(section, 0);
  omitted.insert(omitted.end(), further.omitted_constraints.begin(),
                 further.omitted_constraints.end());
  for (const std::string& id : omitted)
    text += base::cat("# This file cannot express ", yaml_scalar(id), ", and leaves it alone.\n");
  return text;
}

std::string services_file_schema() {
  cli::Json keys;
  for (const Word& word : all_words()) keys[std::string(word.option.name)] = word_schema(word);
  keys[std::string(kSettingsKey)] = {
      {"description", "Further settings of the service and its members"}, {"type", "object"}};
  const cli::Json scalar = cli::Json::array({"string", "number", "boolean"});
  cli::Json properties;
  properties["check-ignore"]["type"] = scalar;
  for (const model::Property& property : model::properties()) {
    if (!may_be_in_file(property)) continue;
    for (const std::string_view name : property.spellings())
      properties[std::string(name)] = {{"description", property.summary}, {"type", scalar}};
  }
  cli::Json schema = {{"$schema", "https://json-schema.org/draft/2020-12/schema"},
                      {"title", "The services file of Systole"},
                      {"required", cli::Json::array({"version", "services"})}};
  schema.update(closed_object(
      {{"version", {{"const", kFileVersion}}},
       {"properties", closed_object(properties)},
       {"constraints", {{"type", "array"}, {"items", {{"type", "string"}}}}},
       {"resource-defaults", {{"type", "object"}}},
       {"operation-defaults", {{"type", "object"}}},
       {"services", {{"type", "object"}, {"additionalProperties", closed_object(keys)}}}}));
  return cli::json_text(schema);
}

}  // namespace systole::crmd::services
