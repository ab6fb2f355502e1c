// Builds each service again from its words, and compares the result with the real one. A list of
// the known settings would miss those that a later kind or another tool adds.

#include "crmd/admin/services/file/further_settings.h"

#include <algorithm>
#include <set>

#include "crmd/admin/mirrors/configured.h"
#include "crmd/admin/services/description.h"
#include "crmd/admin/services/file/object_settings.h"
#include "crmd/admin/services/metadata_cache.h"
#include "crmd/admin/services/service_index.h"
#include "crmd/admin/services/wishes.h"
#include "crmd/admin/services/writing.h"
#include "lib/base/strings.h"
#include "lib/cib/services.h"
#include "lib/model/records.h"
#include "lib/xml/children.h"

namespace systole::crmd::services {
namespace {

/// The described members of `present`, with only the parameters that the words give them.
Service reduced_to_words(const Service& present, const Words& words) {
  const Wishes wishes = plan_wishes(present.name, words).value_or({});
  const std::vector<const Member*> matches = match_wishes(wishes, present, Fit::kExact);
  Service service{present.name, Service::Form::kGroup};
  for (std::size_t i = 0; i < wishes.size(); ++i) {
    if (matches[i] == nullptr) continue;
    Member member = *matches[i];
    member.meta.clear();
    member.parameters = wishes[i].defaults;
    for (const auto& pair : wishes[i].parameters)
      member.parameters[pair.first] = matches[i]->parameter(pair.first);
    // Only the nodes can set up a mirror, so the parameters that they would find are copied.
    if (member.is_companion && member.is(model::AgentRole::kMirror)) {
      member.parameters = mirrors::native_parameters(present.name, {});
      member.parameters["nodes"] = matches[i]->parameter("nodes");
    } else if (member.traits().is_mount_agent() && !member.parameters.contains("device")) {
      for (const char* name : {"device", "fstype"})
        member.parameters[name] = matches[i]->parameter(name);
    }
    service.members.push_back(std::move(member));
  }
  return as_described(service, words).value_or(service);
}

bool write_service(xml::Element configuration, const Service& before, const Service& after) {
  std::vector<Difference> differences(1);
  differences.front().before = before;
  differences.front().after = after;
  return write_differences(configuration, differences).ok();
}

constexpr std::string_view kWholeService = "service";
constexpr std::string_view kOrderKey = "order";
constexpr std::string_view kCloneSuffix = " clone";
constexpr std::string_view kConstraints = "constraints";

/// A drain, a move and a ban are a part of the cluster's operation, and no settings.
bool is_operating_state(std::string_view id) {
  return id.find(model::kTemporaryPrefix) != std::string_view::npos ||
         id.starts_with(model::kDrbdBanPrefix) || id.starts_with("cli-ban-") ||
         id.starts_with("cli-prefer-");
}

/// The names of a member under `settings:`, the shortest first. Ids would not do, because a new
/// service gets others. Among members with one agent, the first name is ambiguous.
std::vector<std::string> names_of(const Service& service, const Member& member) {
  const auto is_alike = [&](const Member& each) { return each.agent.type == member.agent.type; };
  const auto number = std::count_if(service.members.data(), &member + 1, is_alike);
  std::vector<std::string> names;
  const bool is_reserved = member.agent.type == kWholeService || member.agent.type == kOrderKey;
  if (!is_reserved && std::ranges::count_if(service.members, is_alike) == 1)
    names.push_back(member.agent.type);
  if (!member.identity().empty() && !member.is(model::AgentRole::kCheck))
    names.push_back(base::cat(member.agent.type, " ", member.identity()));
  names.push_back(base::cat(member.agent.type, " ", number));
  return names;
}

std::vector<std::string> member_ids(xml::Element group) {
  std::vector<std::string> ids;
  for (const xml::Element each : group.children("primitive")) ids.emplace_back(each.id());
  return ids;
}

void add_unless_empty(YamlNode& parent, YamlNode child) {
  if (!child.children.empty()) parent.children.push_back(std::move(child));
}

YamlNode service_settings(xml::Element rebuilt, xml::Element real, const Service& service) {
  YamlNode settings{.type = YamlNode::Type::kMap, .key = std::string(kSettingsKey)};
  const auto find = [](xml::Element configuration, const std::string& id) {
    return change::find_resource(configuration, id).value_or({});
  };
  const xml::Element plain_group = find(rebuilt, service.name);
  const xml::Element group = find(real, service.name);
  if (!plain_group || !group) return settings;
  add_unless_empty(settings, settings_between(plain_group, group, std::string(kWholeService)));
  YamlNode order{.type = YamlNode::Type::kList, .key = std::string(kOrderKey)};
  for (const Member& member : service.members) {
    const xml::Element plain = find(rebuilt, member.id);
    const xml::Element primitive = find(real, member.id);
    if (!plain || !primitive) continue;
    const std::string name = names_of(service, member).front();
    YamlNode own = settings_between(plain, primitive, name);
    // A renamed service keeps the name of its mirror, but a new mirror gets that of its service.
    if (member.is(model::AgentRole::kMirror) || member.is(model::AgentRole::kMirrorState))
      std::erase_if(own.children,
                    [](const YamlNode& each) { return each.key == "parameter resource"; });
    // Release 0.6 has stored the first program in a check, which the planner now finds by itself.
    if (member.is(model::AgentRole::kCheck))
      std::erase_if(own.children,
                    [](const YamlNode& each) { return each.key == "meta container"; });
    add_unless_empty(settings, std::move(own));
    if (member.is_companion) {
      add_unless_empty(settings, settings_between(plain.parent(), primitive.parent(),
                                                  base::cat(name, kCloneSuffix)));
    } else {
      order.children.push_back({.type = YamlNode::Type::kScalar, .text = name});
    }
  }
  if (member_ids(plain_group) != member_ids(group)) settings.children.push_back(std::move(order));
  return settings;
}

base::Result<xml::Element> find_named(xml::Element configuration, const Service& service,
                                      std::string_view name, int line) {
  if (name == kWholeService) return change::find_resource(configuration, service.name);
  std::vector<std::string> known = {std::string(kWholeService)};
  for (const Member& member : service.members) {
    const std::vector<std::string> names = names_of(service, member);
    auto primitive = change::find_resource(configuration, member.id);
    for (const std::string& each : names) {
      if (each == name) return primitive;
      if (primitive && member.is_companion && base::cat(each, kCloneSuffix) == name)
        return primitive->parent();
    }
    known.push_back(names.front());
  }
  return error_at(line, base::cat(service.name, " has no member '", name, "'; the names here are ",
                                  base::join(known, ", ")));
}

base::Result<void> write_order(xml::Element configuration, const Service& service,
                               const YamlNode& order) {
  const auto group = change::find_resource(configuration, service.name);
  if (!group) return group.error();
  if (order.type != YamlNode::Type::kList)
    return error_at(order.line, "'order' needs a list of members");
  const xml::Children children(*group);
  std::vector<std::string> keys;
  for (const YamlNode& each : order.children) {
    const auto member = find_named(configuration, service, each.text, each.line);
    if (!member) return member.error();
    const auto entry =
        std::ranges::find(children.entries(), *member, &xml::Children::Entry::element);
    if (entry == children.entries().end() || std::ranges::count(keys, entry->key) > 0)
      return error_at(each.line,
                      base::cat("'", each.text, "' cannot have this place in the order"));
    keys.push_back(entry->key);
  }
  xml::reorder_children(*group, keys);
  return {};
}

base::Result<void> write_service_settings(xml::Element configuration, const std::string& name,
                                          const YamlNode& settings) {
  const auto service = read_service(configuration, name);
  if (!service) return service.error();
  if (settings.type != YamlNode::Type::kMap)
    return error_at(settings.line,
                    "'settings' needs an indented 'service:', or the name of a member");
  for (const YamlNode& node : settings.children) {
    if (node.key == kOrderKey) {
      if (auto done = write_order(configuration, *service, node); !done) return done;
      continue;
    }
    const auto object = find_named(configuration, *service, node.key, node.line);
    if (auto done = object ? write_settings(*object, node) : object.error(); !done) return done;
  }
  return {};
}

/// The ids of the resources that a constraint names.
std::vector<std::string_view> resources_in(xml::Element constraint) {
  std::vector<std::string_view> ids;
  for (const xml::Element each : change::elements_in(constraint)) {
    if (each.is("resource_ref")) ids.push_back(each.id());
    for (const std::string_view attribute : {"rsc", "with-rsc", "first", "then"}) {
      if (const auto id = each.attribute(attribute)) ids.push_back(*id);
    }
  }
  return ids;
}

base::Result<void> write_constraint(xml::Element section, const YamlNode& node) {
  if (const auto constraint = xml::Document::parse(node.text)) {
    for (const std::string_view id : resources_in(constraint->root())) {
      if (!change::has_id(section, id))
        return error_at(node.line,
                        base::cat("the constraint names '", id, "', which does not exist"));
    }
  }
  return write_xml_line(section, node);
}

/// An entry is the XML of a constraint, or "no ID" for one that a new service would get.
base::Result<void> write_constraints(xml::Element section, const YamlNode& list) {
  if (list.type != YamlNode::Type::kList)
    return error_at(list.line, "'constraints' needs a list of XML elements");
  for (const YamlNode& each : list.children) {
    if (each.text.starts_with("no ")) {
      const auto all = section.children();
      const auto found = std::find_if(all.begin(), all.end(), [&](xml::Element constraint) {
        return constraint.id() == each.text.substr(3);
      });
      if (found != all.end()) (*found).remove();
    } else if (auto done = write_constraint(section, each); !done) {
      return done;
    }
  }
  return {};
}

class SettingsFinder {
 public:
  SettingsFinder(const cli::Call& call, xml::Element configuration)
      : index_(configuration), nodes_(call, false, machines::Prompts::kNever) {}

  void add_service(const std::string& name) {
    const xml::Document real = index_.excerpt(name);
    const xml::Element configuration = real.root().first_child("configuration");
    const Service present = read_service(configuration, name).value_or({});
    const Description description = describe(present);
    if (description.described.empty()) return;
    // The file names the other members already, and has keys for the relations.
    Service described = present;
    std::erase_if(described.members,
                  [&](const Member& each) { return !description.described.contains(each.id); });
    for (const Member& member : present.members) {
      const auto primitive = change::find_resource(configuration, member.id);
      if (!primitive || described.existing(member.id) != nullptr) continue;
      change::remove_resource(configuration,
                              member.is_companion ? primitive->parent() : *primitive);
    }
    const xml::Element constraints = configuration.first_child(kConstraints);
    if (!constraints) return;
    for (const xml::Element each : constraints.children()) implied_.emplace(each.id());
    drop_relations(configuration, name, present.relations, {});
    for (const xml::Element each : constraints.children()) implied_.erase(std::string(each.id()));

    const xml::Document copy = real.clone();
    const xml::Element rebuilt = copy.root().first_child("configuration");
    const Service absent{name};
    const Service fresh = as_new(reduced_to_words(described, description.words));
    if (!write_service(rebuilt, described, absent)) return;
    if (!write_service(rebuilt, absent, fresh)) return;
    expressed_.insert(name);
    for (const Member& member : described.members) {
      expressed_.insert(member.id);
      const auto primitive = change::find_resource(configuration, member.id);
      if (primitive) expressed_.emplace(primitive->parent().id());
    }
    YamlNode settings = service_settings(rebuilt, configuration, described);
    if (!settings.children.empty()) found_.services.emplace(name, std::move(settings));
    for (const xml::Element each : rebuilt.first_child(kConstraints).children()) {
      const xml::Element own = constraints.first_child(each.name(), each.id());
      if (!own) add_constraint_line(base::cat("no ", each.id()));
      if (own && have_same_meaning(own, each)) implied_.emplace(each.id());
    }
  }

  /// Call this after all services have been added.
  void add_constraints(xml::Element configuration) {
    const xml::Element constraints = configuration.first_child(kConstraints);
    if (!constraints) return;
    for (const xml::Element each : constraints.children()) {
      const std::string id(each.id());
      if (implied_.contains(id) || is_operating_state(id)) continue;
      if (names_only_expressed(each)) {
        add_constraint_line(xml_line(each));
      } else {
        found_.omitted_constraints.push_back(id);
      }
    }
  }

  FurtherSettings take() && {
    if (!constraints_.children.empty()) found_.sections.push_back(std::move(constraints_));
    return std::move(found_);
  }

 private:
  /// The service as `service add` would complete it, as far as that needs no node.
  Service as_new(Service service) {
    const Service absent{service.name};
    service.relations = {};
    for (Member& member : service.members) {
      member.is_new = true;
      // Without the agent, all timeouts are listed.
      member.metadata = metadata_.load(member.agent).value_or({});
    }
    Work work;
    for (Member& member : service.members)
      static_cast<void>(kind_of(member.agent).complete({absent, service, nodes_, work}, member));
    return service;
  }

  void add_constraint_line(std::string text) {
    constraints_.children.push_back({.type = YamlNode::Type::kScalar, .text = std::move(text)});
  }

  /// On a new cluster, a constraint of any other resource would make the whole file invalid.
  bool names_only_expressed(xml::Element constraint) const {
    return std::ranges::all_of(resources_in(constraint),
                               [&](std::string_view id) { return expressed_.contains(id); });
  }

  ServiceIndex index_;
  Nodes nodes_;
  MetadataCache metadata_;
  std::set<std::string, std::less<>> expressed_;  ///< the ids of the resources in the file
  std::set<std::string> implied_;                 ///< the constraints that the other keys make
  YamlNode constraints_{.type = YamlNode::Type::kList, .key = std::string(kConstraints)};
  FurtherSettings found_;
};

}  // namespace

FurtherSettings find_further_settings(const cli::Call& call, xml::Element configuration) {
  SettingsFinder finder(call, configuration);
  for (const cib::ServiceElements& each : cib::find_services(configuration))
    finder.add_service(std::string(each.main.id()));
  finder.add_constraints(configuration);
  FurtherSettings settings = std::move(finder).take();
  for (const FileSection& section : kFileSections) {
    if (section.key == kConstraints) continue;
    YamlNode defaults =
        settings_between({}, configuration.first_child(section.tag), std::string(section.key));
    if (!defaults.children.empty()) settings.sections.push_back(std::move(defaults));
  }
  return settings;
}

base::Result<void> write_further_settings(xml::Element configuration,
                                          const FurtherSettings& settings) {
  for (const auto& [name, node] : settings.services) {
    if (auto done = write_service_settings(configuration, name, node); !done) return done;
  }
  for (const YamlNode& node : settings.sections) {
    const std::string_view tag = std::ranges::find(kFileSections, node.key, &FileSection::key)->tag;
    xml::Element section = configuration.first_child(tag);
    if (!section) section = configuration.append(tag);
    auto done =
        tag == kConstraints ? write_constraints(section, node) : write_settings(section, node);
    if (!done) return done;
  }
  return {};
}

}  // namespace systole::crmd::services
