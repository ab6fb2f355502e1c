#include "crmd/services/group.h"

#include <algorithm>

#include "agents/native/health/target.h"
#include "crmd/machines/network.h"
#include "crmd/mirrors/configured.h"
#include "crmd/services/companions.h"
#include "crmd/services/needs.h"
#include "lib/base/strings.h"
#include "lib/ocf/unit_name.h"

namespace systole::crmd::services {
namespace {

/// The order in which the members of a group start.
enum class Rank : std::uint8_t { kOfMount, kOfAddress, kOfProgram, kOfCheck };

Rank rank_of(const ocf::AgentName& agent) {
  if (base::to_lower(agent.type) == "filesystem") return Rank::kOfMount;
  if (agent.type == "ip" || agent.type.starts_with("IPaddr")) return Rank::kOfAddress;
  return agent == ocf::AgentName{"ocf", "systole", "url"} ? Rank::kOfCheck : Rank::kOfProgram;
}

std::vector<xml::Element> primitives_of(xml::Element group) {
  const auto children = group.children("primitive");
  return {children.begin(), children.end()};
}

std::vector<xml::Element> members_of_rank(xml::Element group, Rank rank) {
  std::vector<xml::Element> found = primitives_of(group);
  std::erase_if(found, [&](xml::Element each) { return rank_of(change::agent_of(each)) != rank; });
  return found;
}

/// What only one resource may manage; empty if that is not known for the agent.
std::string claim_of(const ocf::AgentName& agent, std::string_view address,
                     std::string_view folder) {
  if (agent.standard == "systemd" || agent.standard == "service") {
    return "the unit " + ocf::unit_name(agent.type);
  }
  if (agent == ocf::AgentName{"ocf", "systole", "nfs"}) return "the NFS server";
  if (agent.type == "ip" || agent.type.starts_with("IPaddr"))
    return base::cat("the address ", address);
  return base::to_lower(agent.type) == "filesystem" ? base::cat("the folder ", folder) : "";
}

/// The attributes are not set on the group, so that a member that is added later still needs
/// fencing.
void write_stateless(xml::Element primitive, const Member& member) {
  change::set_value(primitive, change::kMeta, "stateless", "true");
  // These two are implied, unless the resource defaults have other values.
  change::set_value(primitive, change::kMeta, "requires", "nothing");
  change::set_value(primitive, change::kMeta, "multiple-active", "stop_unexpected");
  if (!is_native_address(member)) return;
  // A node without its cable tries a takeover and fails. It must be usable soon after the repair.
  change::set_value(primitive, change::kMeta, "failure-timeout", "10s");
  // The interval limits how long clients send to a copy that has disappeared.
  for (xml::Element operation : primitive.first_child("operations").children("op")) {
    if (operation.attribute("name") == "monitor") operation.set_attribute("interval", "2s");
  }
}

bool is_as_planned(xml::Element primitive, const Member& member) {
  const auto stateless = change::value_of(primitive, change::kMeta, "stateless");
  return change::agent_of(primitive) == member.agent &&
         base::parse_bool(stateless.value_or("")).value_or(false) == member.stateless &&
         std::ranges::all_of(member.parameters, [&](const auto& parameter) {
           return change::value_of(primitive, change::kInstance, parameter.first) ==
                  parameter.second;
         });
}

xml::Element append_to(xml::Element parent, const Member& member) {
  const xml::Element primitive =
      change::append_primitive(parent, member.id, member.agent, member.metadata);
  for (const auto& [name, value] : member.parameters) {
    change::set_value(primitive, change::kInstance, name, value);
  }
  // An address fails while a switch restarts, and must not ban the node for good.
  if (is_native_address(member))
    change::set_value(primitive, change::kMeta, "failure-timeout", "60s");
  if (member.stateless) write_stateless(primitive, member);
  return primitive;
}

void set_or_remove(xml::Element owner, std::string_view set_tag, std::string_view name,
                   std::string_view value) {
  if (value.empty()) return change::remove_value(owner, set_tag, name);
  change::set_value(owner, set_tag, name, value);
}

/// Gives each health check what follows from the other members.
void update_checks(xml::Element group) {
  const std::vector<xml::Element> addresses = members_of_rank(group, Rank::kOfAddress);
  const std::vector<xml::Element> programs = members_of_rank(group, Rank::kOfProgram);
  std::vector<std::string> units;
  for (const xml::Element program : programs) {
    if (program.attribute("class") == "systemd")
      units.push_back(ocf::unit_name(program.attribute_or("type", "")));
  }
  for (const xml::Element check : members_of_rank(group, Rank::kOfCheck)) {
    // A failure then restarts that resource with all that follow it, and counts as its failure.
    set_or_remove(check, change::kMeta, "container", programs.empty() ? "" : programs.front().id());
    set_or_remove(check, change::kInstance, "units", base::join(units, " "));
    // A name is not resolved, so that a fault of the DNS restarts nothing.
    const std::string host =
        health::parse_url(member_of(check).parameters["url"]).value_or({}).host;
    const bool has_name =
        !machines::canonical_address(host) && host != "localhost" && !addresses.empty();
    set_or_remove(check, change::kInstance, "address",
                  has_name ? member_of(addresses.front()).parameters["ip"] : "");
  }
}

bool has_members(xml::Element configuration, const std::string& service,
                 const std::vector<Member>& members) {
  std::vector<xml::Element> present =
      primitives_of(change::find_resource(configuration, service).value_or(configuration));
  for (const xml::Element clone : find_companions(configuration, service))
    present.push_back(clone.first_child("primitive"));
  return present.size() == members.size() &&
         std::ranges::all_of(members, [&](const Member& member) {
           return std::ranges::any_of(
               present, [&](xml::Element each) { return is_as_planned(each, member); });
         });
}

bool is_called(xml::Element primitive, const std::string& word) {
  Member member = member_of(primitive);
  const bool is_unit = member.agent.standard == "systemd" &&
                       ocf::unit_name(member.agent.type) == ocf::unit_name(word);
  return member.id == word || is_unit || member.parameters["ip"] == word ||
         member.parameters["url"] == word ||
         (rank_of(member.agent) == Rank::kOfMount && member.parameters["directory"] == word);
}

/// After the members of its rank, or else before the first one of a later rank.
void move_into_place(xml::Element group, xml::Element primitive) {
  const Rank rank = rank_of(change::agent_of(primitive));
  xml::Element before;
  for (const xml::Element other : primitives_of(group)) {
    const Rank others = rank_of(change::agent_of(other));
    if (other == primitive) break;
    if (others <= rank && (others == rank || rank != Rank::kOfAddress)) before = {};
    if (others > rank && !before) before = other;
  }
  if (before) group.move_here(primitive, before);
}

}  // namespace

Member member_of(xml::Element primitive) {
  Member member{std::string(primitive.id()), change::agent_of(primitive)};
  for (const xml::Element pair : change::elements_in(primitive)) {
    const std::string_view name = pair.attribute_or("name", "");
    const auto value =
        pair.is("nvpair") ? change::value_of(primitive, change::kInstance, name) : std::nullopt;
    if (value) member.parameters.emplace(name, *value);
  }
  return member;
}

bool is_stateless(xml::Element group) {
  const std::vector<xml::Element> primitives = primitives_of(group);
  return !primitives.empty() && std::ranges::all_of(primitives, [](xml::Element each) {
    const auto value = change::value_of(each, change::kMeta, "stateless");
    return base::parse_bool(value.value_or("")).value_or(false);
  });
}

base::Result<void> check_unclaimed(xml::Element configuration, const Member& member,
                                   xml::Element except) {
  change::Parameters own = member.parameters;
  const std::string claim = claim_of(member.agent, own["ip"], own["directory"]);
  for (const xml::Element other : change::elements_in(configuration)) {
    if (claim.empty() || !other.is("primitive") || other == except) continue;
    const auto value = [&](std::string_view name) {
      return change::value_of(other, change::kInstance, name).value_or("");
    };
    if (claim_of(change::agent_of(other), value("ip"), value("directory")) != claim) continue;
    return {base::Errc::kExists,
            base::cat("the resource ", other.id(), " already manages ", claim)};
  }
  return {};
}

base::Result<void> put_service(xml::Element configuration, const std::string& service,
                               const std::vector<Member>& members) {
  if (members.empty() || members.front().kind > Member::Kind::kProgram) {
    return {base::Errc::kUsage, "give --address, --mount, --unit, --agent, --mirror or --balance"};
  }
  if (change::has_id(configuration, service)) {
    if (has_members(configuration, service, members)) return {};
    return {base::Errc::kExists,
            base::cat("the name ", service, " is in use; to change a service, use systole ",
                      "service change or systole set")};
  }
  const xml::Element group =
      change::append_with_id(configuration.first_child("resources"), "group", service);
  // Without stickiness, the service would be interrupted again when a failed node returns.
  change::set_value(group, change::kMeta, "resource-stickiness", "100");
  change::set_value(group, change::kMeta, "failure-policy", "retry");
  for (const Member& member : members) {
    if (auto free = check_unclaimed(configuration, member); !free) return free;
    const auto parent = member.is_in_group() ? group : put_companion(configuration, group, member);
    if (!parent) return parent.error();
    const xml::Element primitive = append_to(*parent, member);
    if (member.kind != Member::Kind::kMirror) continue;
    add_promotion_operations(configuration, primitive);
    mirrors::allow_time_for_check(group);
  }
  update_checks(group);
  return {};
}

base::Result<void> change_members(xml::Element configuration, xml::Element group,
                                  const std::vector<std::string>& removed,
                                  const std::vector<Member>& added) {
  const bool has_needs = forget_reaching_nodes(configuration, group);
  for (const std::string& word : removed) {
    const std::vector<xml::Element> present = primitives_of(group);
    const auto found =
        std::ranges::find_if(present, [&](xml::Element each) { return is_called(each, word); });
    if (word.empty() || found == present.end()) {
      return {base::Errc::kNotFound,
              base::cat(group.id(), " has no member '", word, "'; see systole service show")};
    }
    change::remove_resource(configuration, *found);
  }
  for (const Member& member : added) {
    if (std::ranges::any_of(primitives_of(group),
                            [&](xml::Element each) { return is_as_planned(each, member); }))
      continue;
    if (auto free = check_unclaimed(configuration, member); !free) return free;
    move_into_place(group, append_to(group, member));
  }
  if (!group.first_child("primitive")) {
    return {base::Errc::kUsage,
            base::cat(group.id(), " would have no member; use systole service remove")};
  }
  update_checks(group);
  if (has_needs) prefer_reaching_nodes(configuration, group);
  return {};
}

}  // namespace systole::crmd::services
