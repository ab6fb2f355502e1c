#include "crmd/admin/services/writing.h"

#include <algorithm>
#include <set>

#include "crmd/admin/services/claims.h"
#include "crmd/admin/services/jobs.h"
#include "crmd/admin/services/kind.h"
#include "crmd/admin/services/optional_members.h"
#include "crmd/admin/services/service_index.h"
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

/// The ids of the services and members that go, with the companions of the services.
std::set<std::string> dropped_ids(xml::Element configuration,
                                  const std::vector<Difference>& differences) {
  std::set<std::string> ids;
  for (const auto& [before, after] : differences) {
    if (after.form == Service::Form::kAbsent) ids.insert(before.name);
    for (const Member& member : before.members) {
      if (after.existing(member.id) == nullptr) ids.insert(member.id);
    }
  }
  for (const cib::ServiceElements& service : cib::find_services(configuration)) {
    const bool goes = ids.contains(std::string(service.main.id()));
    for (const xml::Element clone : service.companions) {
      if (goes || ids.contains(std::string(clone.first_child("primitive").id())))
        ids.emplace(clone.id());
    }
  }
  return ids;
}

void remove_dropped_parts(xml::Element configuration, const std::vector<Difference>& differences) {
  const std::set<std::string> ids = dropped_ids(configuration, differences);
  xml::Element resources = configuration.first_child("resources");
  const std::vector<xml::Element> elements = change::elements_in(resources);
  // Each removal searches all constraints, so the resources are removed as one group.
  xml::Element dropped = resources.append("group");
  for (const xml::Element each : elements) {
    const bool is_resource = each.is("primitive") || each.parent() == resources;
    if (is_resource && !each.is("template") && ids.contains(std::string(each.id())))
      dropped.move_here(each, {});
  }
  change::remove_resource(configuration, dropped);
  for (const auto& [before, after] : differences) {
    if (after.form != Service::Form::kAbsent)
      drop_relations(configuration, before.name, before.relations, after.relations);
  }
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

/// Adds the members with a new claim to `claimants`.
base::Result<void> write_members(xml::Element configuration, const Difference& difference,
                                 std::vector<Member>& claimants) {
  const auto& [before, after] = difference;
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
    if (is_optional(old) != is_optional(member)) write_optional_operations(*primitive, member);
    if (claim_of(old) != claim_of(member)) claimants.push_back(read_member(*primitive));
    if (!member.is_companion) order.push_back(*primitive);
  }
  put_in_order(*group, order);
  for (const Kind* kind : all_kinds()) kind->update(configuration, *group);
  return {};
}

base::Result<void> write_relations(ServiceIndex& index, const Service& service) {
  const Relations present = index.read(service.name).value_or({}).relations;
  std::vector<std::string> related;
  for (const auto names : {&Relations::with, &Relations::apart_from, &Relations::after}) {
    for (const std::string& other : service.relations.*names) {
      if (std::ranges::count(present.*names, other) == 0) related.push_back(other);
    }
  }
  return index.edit(service.name, related, [&](xml::Element excerpt) {
    return put_relations(excerpt, service.name, service.relations);
  });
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
  remove_dropped_parts(configuration, differences);
  ServiceIndex index(configuration);
  std::vector<Member> claimants;
  for (const Difference& each : differences) {
    if (each.is_removal() || have_same_members(each.before, each.after)) continue;
    const auto write = [&](xml::Element excerpt) {
      return write_members(excerpt, each, claimants);
    };
    if (auto done = index.edit(each.after.name, {}, write); !done) return done;
  }
  std::reverse(claimants.begin(), claimants.end());
  const Claims claims(configuration);
  for (const Member& each : claimants) {
    if (auto free = claims.check_free(each, each.id); !free) return free;
  }
  for (const Difference& each : differences) {
    if (each.is_removal()) continue;
    if (auto done = write_relations(index, each.after); !done) return done;
  }
  return write_jobs(configuration, differences);
}

}  // namespace systole::crmd::services
