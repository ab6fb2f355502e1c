// Reads the observer's view of the services from the CIB.

#include <algorithm>
#include <cctype>

#include "agents/native/health/target.h"
#include "crmd/survey/core/paths.h"
#include "crmd/survey/request.h"
#include "lib/base/strings.h"
#include "lib/cib/attribute_sets.h"
#include "lib/cib/services.h"
#include "lib/model/readiness.h"
#include "lib/model/rows.h"
#include "lib/netlink/ip_address.h"
#include "lib/ocf/agent.h"
#include "lib/ocf/unit_name.h"

namespace systole::observer {
namespace {

void add_plain_values(xml::Element configuration, xml::Element owner, std::string_view kind,
                      cib::Values& values) {
  if (!owner) return;
  for (const xml::Element set : cib::ranked_sets(configuration, owner, kind)) {
    if (!set.first_child("rule")) cib::collect_values(configuration, set, values);
  }
}

/// "/srv/a-b" for "srv-a\x2db.mount".
std::string directory_of_mount_unit(std::string_view unit) {
  std::string path = base::cat("/", unit.substr(0, unit.rfind('.')));
  std::ranges::replace(path, '-', '/');
  for (auto at = path.find("\\x"); at != std::string::npos; at = path.find("\\x"))
    path.replace(at, 2, "%");
  return model::decode_field(path);
}

Member classify_member(const std::string& id, const ocf::AgentName& agent, cib::Values values) {
  using Kind = Member::Kind;
  using model::AgentRole;
  const model::AgentTraits traits = model::traits_of(agent);
  const std::string identity(values[traits.identity]);
  if (traits.is_mount_agent() && identity.starts_with('/'))
    return {id, Kind::kMount, normal_path(identity)};
  if (traits.is(AgentRole::kAddress)) {
    const auto address = netlink::IpAddress::parse(identity.substr(0, identity.find('/')));
    return address ? Member{id, Kind::kAddress, address->text()} : Member{id};
  }
  if (traits.is(AgentRole::kExport) || traits.is(AgentRole::kDirector)) return {id, Kind::kKernel};
  if (traits.is(AgentRole::kCheck)) {
    const auto target = health::parse_url(identity);
    if (!target) return {id};
    const std::string host(values["address"].empty() ? target->host : values["address"]);
    const auto address = netlink::IpAddress::parse(host);
    return {id, Kind::kCheck, base::cat(address ? address->text() : host, " ", target->port)};
  }
  const std::string standard = ocf::resolved_standard(agent);
  if (standard == "systemd") return {id, Kind::kUnit, ocf::unit_name(agent.type)};
  if (!traits.is(AgentRole::kProgram)) return {id};
  // Of our own programs, a file identifies a project, and a name identifies a guest.
  if (traits.identity == "file") {
    Member project{id, Kind::kProject, normal_path(identity)};
    if (!values["volumes"].empty()) project.files.emplace_back(values["volumes"]);
    return project;
  }
  if (traits.identity == "name") return {id, Kind::kGuest, identity};
  Member member{id, Kind::kAgent,
                ocf::agent_path({standard, agent.provider, agent.type}).value_or("")};
  for (const auto& parameter : values) {
    if (parameter.second.starts_with('/')) member.files.push_back(normal_path(parameter.second));
  }
  return member;
}

/// The agent ocf:systole:vm writes this property. Its name ends with a digest of the guest's name.
bool has_definition(xml::Element configuration, std::string guest) {
  constexpr std::size_t kDigestLength = 8;
  std::ranges::replace_if(
      guest, [](unsigned char c) { return std::isalnum(c) == 0 && c != '.' && c != '-'; }, '_');
  const std::string prefix = base::cat("systole-guest-secret-1-", guest, "-");
  cib::Values properties;
  add_plain_values(configuration, configuration.first_child("crm_config"), "cluster_property_set",
                   properties);
  return std::ranges::any_of(properties, [&](const auto& each) {
    return each.first.starts_with(prefix) && each.first.size() == prefix.size() + kDigestLength;
  });
}

void collect_members(xml::Element configuration, xml::Element resource,
                     std::vector<Member>& members) {
  if (resource.is("group") || resource.is("clone") || resource.is("master")) {
    for (const xml::Element child : resource.children())
      collect_members(configuration, child, members);
  }
  if (!resource.is("primitive")) return;
  const auto name = resource.attribute("template");
  const xml::Element pattern =
      name ? configuration.first_child("resources").first_child("template", *name) : xml::Element();
  cib::Values values;
  for (const xml::Element owner : {resource, pattern, resource.parent()})
    add_plain_values(configuration, owner, "instance_attributes", values);
  const auto part = [&](std::string_view key) {
    return std::string((pattern ? pattern : resource).attribute_or(key, ""));
  };
  members.push_back(classify_member(std::string(resource.id()),
                                    {part("class"), part("provider"), part("type")}, values));
  Member& member = members.back();
  member.is_recorded =
      member.kind == Member::Kind::kGuest && has_definition(configuration, member.name);
}

bool is_stateless(xml::Element configuration, xml::Element resource) {
  cib::Values meta;
  add_plain_values(configuration, resource, "meta_attributes", meta);
  if (base::parse_bool(meta["stateless"]).value_or(false)) return true;
  if (!resource.is("group")) return false;
  for (const xml::Element member : resource.children("primitive")) {
    if (!is_stateless(configuration, member)) return false;
  }
  return true;
}

}  // namespace

std::vector<Service> read_services(xml::Element configuration) {
  std::vector<Service> services;
  for (const cib::ServiceElements& each : cib::find_services(configuration)) {
    Service service{.name = std::string(each.main.id()),
                    .is_cloned = each.main.is("clone") || each.main.is("master")};
    collect_members(configuration, each.main, service.members);
    service.is_stateless = is_stateless(configuration, each.main);
    service.has_mirror = std::ranges::any_of(each.companions, [](xml::Element clone) {
      const xml::Element primitive = clone.first_child("primitive");
      return primitive && cib::traits_of(primitive).is(model::AgentRole::kMirror);
    });
    if (!service.members.empty()) services.push_back(std::move(service));
  }
  return services;
}

ClusterFacts read_cluster_facts(xml::Element configuration) {
  ClusterFacts facts;
  for (const Service& service : read_services(configuration)) {
    for (const Member& member : service.members) {
      if (member.kind == Member::Kind::kMount) facts.mounts.push_back(member.name);
      if (member.kind == Member::Kind::kAddress) facts.addresses.push_back(member.name);
      if (member.kind == Member::Kind::kUnit &&
          model::traits_of("systemd", "", member.name).is(model::AgentRole::kMount))
        facts.mounts.push_back(directory_of_mount_unit(member.name));
    }
  }
  if (const xml::Element nodes = configuration.first_child("nodes")) {
    for (const xml::Element node : nodes.children("node"))
      facts.nodes.emplace_back(node.attribute_or("uname", ""));
  }
  cib::Values properties;
  add_plain_values(configuration, configuration.first_child("crm_config"), "cluster_property_set",
                   properties);
  facts.accepted = properties[model::kAcceptedProperty];
  return facts;
}

}  // namespace systole::observer
