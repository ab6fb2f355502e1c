#include "crmd/services/writing.h"

#include <algorithm>

#include "crmd/services/kind.h"
#include "lib/base/strings.h"
#include "lib/cib/services.h"

namespace systole::crmd::services {
namespace {

void write_values(xml::Element primitive, std::string_view set_tag,
                  const change::Parameters& before, const change::Parameters& after) {
  for (const auto& [name, value] : after) {
    const auto old = before.find(name);
    if (old == before.end() || old->second != value)
      change::set_value(primitive, set_tag, name, value);
  }
  for (const auto& pair : before) {
    if (!after.contains(pair.first)) change::remove_value(primitive, set_tag, pair.first);
  }
}

void remove_dropped_parts(xml::Element configuration, const Difference& difference) {
  const Service& before = difference.before;
  if (difference.is_removal()) {
    for (const xml::Element each : resources_of(configuration, before.name))
      change::remove_resource(configuration, each);
    return;
  }
  for (const Member& member : before.members) {
    if (difference.after.existing(member.id) != nullptr) continue;
    if (const auto primitive = change::find_resource(configuration, member.id))
      change::remove_resource(configuration,
                              member.is_companion ? primitive->parent() : *primitive);
  }
  drop_relations(configuration, before.name, before.relations, difference.after.relations);
}

base::Result<xml::Element> append_top_level(xml::Element configuration, std::string_view tag,
                                            const std::string& id) {
  if (change::has_id(configuration, id))
    return {base::Errc::kExists,
            base::cat("the name ", id, " is in use, and the service needs it")};
  const xml::Element resource =
      change::append_with_id(configuration.first_child("resources"), tag, id);
  // Without stickiness, the service would be interrupted again when a failed node returns.
  if (resource.is("group"))
    change::set_value(resource, change::kMeta, "resource-stickiness", "100");
  change::set_value(resource, change::kMeta, "failure-policy", "retry");
  return resource;
}

base::Result<xml::Element> append_member(xml::Element configuration, xml::Element group,
                                         const Member& member) {
  if (member.is_companion && change::has_id(configuration, member.id))
    return {base::Errc::kExists,
            base::cat("the name ", member.id, " is in use, and the service needs it")};
  auto parent = member.is_companion
                    ? append_top_level(configuration, "clone",
                                       base::cat(group.id(), member.traits().companion_suffix))
                    : group;
  if (!parent) return parent;
  return change::append_primitive(*parent, member.id, member.agent, member.metadata);
}

void put_in_order(xml::Element group, const std::vector<xml::Element>& wanted) {
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    const auto children = group.children("primitive");
    const std::vector<xml::Element> present(children.begin(), children.end());
    if (i < present.size() && present[i] != wanted[i]) group.move_here(wanted[i], present[i]);
  }
}

/// Adds the primitives with a new claim to `claimants`.
base::Result<void> write_members(xml::Element configuration, const Difference& difference,
                                 std::vector<xml::Element>& claimants) {
  const auto& [before, after] = difference;
  if (difference.is_removal() || have_same_members(before, after)) return {};
  const auto group = before.form == Service::Form::kAbsent
                         ? append_top_level(configuration, "group", after.name)
                         : change::find_resource(configuration, after.name);
  if (!group) return group.error();
  std::vector<xml::Element> order;
  for (const Member& member : after.members) {
    const auto primitive = member.is_new ? append_member(configuration, *group, member)
                                         : change::find_resource(configuration, member.id);
    if (!primitive) return primitive.error();
    const Member old = member.is_new ? Member() : *before.existing(member.id);
    write_values(*primitive, change::kInstance, old.parameters, member.parameters);
    write_values(*primitive, change::kMeta, old.meta, member.meta);
    if (member.is_new || old.meta != member.meta)
      kind_of(member.agent).write(configuration, *group, *primitive, member);
    if (claim_of(old) != claim_of(member)) claimants.push_back(*primitive);
    if (!member.is_companion) order.push_back(*primitive);
  }
  put_in_order(*group, order);
  for (const Kind* kind : all_kinds()) kind->update(configuration, *group);
  return {};
}

}  // namespace

std::vector<xml::Element> resources_of(xml::Element configuration, const std::string& service) {
  std::vector<xml::Element> resources = cib::find_companions(configuration, service);
  if (const auto own = change::find_resource(configuration, service))
    resources.insert(resources.begin(), *own);
  return resources;
}

base::Result<void> write_differences(xml::Element configuration,
                                     const std::vector<Difference>& differences) {
  if (!configuration.first_child("resources") || !configuration.first_child("constraints"))
    return {base::Errc::kPermission, "you may not read the whole configuration"};
  // In this order, an address can pass from one service to another, and a service can name a later
  // one.
  for (const Difference& each : differences) remove_dropped_parts(configuration, each);
  std::vector<xml::Element> claimants;
  for (const Difference& each : differences) {
    if (auto done = write_members(configuration, each, claimants); !done) return done;
  }
  std::reverse(claimants.begin(), claimants.end());
  for (const xml::Element each : claimants) {
    if (auto free = check_unclaimed(configuration, read_member(each), each); !free) return free;
  }
  for (const Difference& each : differences) {
    if (each.is_removal()) continue;
    if (auto done = put_relations(configuration, each.after.name, each.after.relations); !done)
      return done;
  }
  return {};
}

}  // namespace systole::crmd::services
