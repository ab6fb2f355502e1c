#include "crmd/admin/services/service.h"

#include <algorithm>

#include "crmd/admin/services/claims.h"
#include "crmd/admin/services/jobs.h"
#include "crmd/admin/services/kind.h"
#include "lib/base/strings.h"
#include "lib/cib/services.h"
#include "lib/ocf/unit_name.h"

namespace systole::crmd::services {
namespace {

std::string value_in(const change::Parameters& values, std::string_view name) {
  const auto found = values.find(name);
  return found == values.end() ? "" : found->second;
}

change::Parameters plain_values(xml::Element primitive, std::string_view set_tag) {
  change::Parameters values;
  for (const xml::Element set : primitive.children(set_tag)) {
    for (const xml::Element pair : set.children("nvpair")) {
      const std::string_view name = pair.attribute_or("name", "");
      if (const auto value = change::value_of(primitive, set_tag, name))
        values.emplace(name, *value);
    }
  }
  return values;
}

bool has_indirect_parameters(xml::Element primitive) {
  const auto is_indirect = [](xml::Element each) {
    return each.is("rule") || each.attribute("id-ref");
  };
  for (const xml::Element set : primitive.children(change::kInstance)) {
    if (std::ranges::any_of(change::elements_in(set), is_indirect)) return true;
  }
  return primitive.attribute("template").has_value();
}

}  // namespace

std::string Member::parameter(std::string_view name) const {
  return value_in(parameters, name);
}

std::string Member::note(std::string_view name) const {
  return value_in(notes, name);
}

const Member* Service::first(model::AgentRole role) const {
  const auto found =
      std::ranges::find_if(members, [&](const Member& each) { return each.is(role); });
  return found == members.end() ? nullptr : &*found;
}

const Member* Service::existing(std::string_view id) const {
  const auto found = std::ranges::find_if(
      members, [&](const Member& each) { return each.id == id && !each.is_new; });
  return found == members.end() ? nullptr : &*found;
}

const Member* Service::first_after_mounts() const {
  const auto found = std::ranges::find_if(members, [](const Member& each) {
    return !each.is_companion && !each.traits().is_mount_agent();
  });
  return found == members.end() ? nullptr : &*found;
}

bool Service::is_stateless() const {
  return !members.empty() && std::ranges::all_of(members, [](const Member& each) {
    return each.is_companion ||
           (!each.traits().shares_data &&
            base::parse_bool(value_in(each.meta, "stateless")).value_or(false));
  });
}

Member read_member(xml::Element primitive) {
  // Whether a member is stopped is no part of the value.
  change::Parameters meta = plain_values(primitive, change::kMeta);
  meta.erase("target-role");
  return {.id = std::string(primitive.id()),
          .agent = change::agent_of(primitive),
          .parameters = plain_values(primitive, change::kInstance),
          .meta = std::move(meta),
          .is_opaque = has_indirect_parameters(primitive)};
}

base::Result<Service> read_service(xml::Element configuration, const std::string& name) {
  Service service{name};
  const auto resource = change::find_resource(configuration, name);
  if (!resource) return service;
  if (!resource->parent().is("resources")) {
    return {base::Errc::kUsage,
            base::cat(name, " is a part of ", resource->parent().id(), "; change that")};
  }
  service.form = resource->is("group") ? Service::Form::kGroup : Service::Form::kOther;
  service.relations = read_relations(configuration, name);
  service.jobs = read_jobs(*resource);
  if (service.form != Service::Form::kGroup) return service;
  for (const xml::Element each : resource->children("primitive"))
    service.members.push_back(read_member(each));
  for (const xml::Element clone : cib::find_companions(configuration, name)) {
    service.members.push_back(read_member(clone.first_child("primitive")));
    service.members.back().is_companion = true;
  }
  for (Member& member : service.members)
    kind_of(member.agent).read_notes(configuration, name, member);
  return service;
}

bool have_same_members(const Service& a, const Service& b) {
  return std::ranges::equal(a.members, b.members, [](const Member& one, const Member& other) {
    return one.id == other.id && one.is_new == other.is_new && one.parameters == other.parameters &&
           one.meta == other.meta;
  });
}

std::string claim_of(const Member& member) {
  if (member.agent.standard == "systemd" || member.agent.standard == "service")
    return "the unit " + ocf::unit_name(member.agent.type);
  if (member.is(model::AgentRole::kExport)) return "the NFS server";
  std::string identity = member.identity();
  if (identity.empty()) return "";
  if (member.is(model::AgentRole::kAddress)) return "the address " + identity;
  if (member.is(model::AgentRole::kMount)) return "the folder " + identity;
  return member.is(model::AgentRole::kProgram) ? identity : "";
}

base::Result<void> check_unclaimed(xml::Element configuration, const Member& member,
                                   xml::Element except) {
  return Claims(configuration).check_free(member, except ? except.id() : "");
}

}  // namespace systole::crmd::services
