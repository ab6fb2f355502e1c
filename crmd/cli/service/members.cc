#include "crmd/cli/service/members.h"

#include <algorithm>
#include <cctype>

#include "agents/native/health/target.h"
#include "crmd/cli/nodes/network.h"
#include "crmd/cli/service/needs.h"
#include "lib/base/strings.h"
#include "lib/ocf/unit_name.h"
#include "lib/xml/name.h"

namespace systole::crmd::service_command {
namespace {

using base::cat;
using base::Errc;
using base::Result;
using plan_command::kInstance;

constexpr std::string_view kClusterUnits =
    "corosync corosync-qdevice pacemaker pacemaker_remote sbd sbd_remote";

Result<Member> mount_member(const std::string& text) {
  const std::vector<std::string_view> parts = base::split(text, ",");
  if (parts.size() < 3 || !parts[1].starts_with('/')) {
    return {Errc::kUsage, "--mount takes DEVICE,DIRECTORY,TYPE, such as /dev/sdb1,/srv/data,ext4"};
  }
  Member member{"mount", {"ocf", "systole", "filesystem"}};
  member.parameters = {{"device", std::string(parts[0])},
                       {"directory", std::string(parts[1])},
                       {"fstype", std::string(parts[2])}};
  if (parts.size() > 3)
    member.parameters["options"] = base::join({parts.begin() + 3, parts.end()}, ",");
  return member;
}

Result<Member> address_member(const std::string& text) {
  const std::size_t slash = text.find('/');
  const auto address = nodes::canonical_address(text.substr(0, slash));
  const std::string prefix = slash == std::string::npos ? "" : text.substr(slash + 1);
  const int longest = text.find(':') == std::string::npos ? 32 : 128;
  const int length = base::parse_integer<int>(prefix).value_or(0);
  if (!address || (slash != std::string::npos && (length < 1 || length > longest))) {
    return {Errc::kUsage,
            cat("'", text, "' is not an address, such as 192.0.2.100 or 192.0.2.100/24")};
  }
  Member member{"address", {"ocf", "systole", "ip"}, {{"ip", *address}}};
  if (!prefix.empty()) member.parameters["cidr_netmask"] = prefix;
  return member;
}

Result<Member> agent_member(const std::string& text) {
  const std::vector<std::string_view> parts = base::split(text, ",");
  const std::string name(parts.empty() ? "" : parts.front());
  const bool is_short = name.find(':') == std::string::npos;
  const auto agent = ocf::parse_agent_name(is_short ? "ocf:heartbeat:" + name : name);
  if (!agent || agent->standard == "stonith") {
    return {Errc::kUsage,
            cat("'", name, "' is not a resource agent, such as ocf:heartbeat:apache")};
  }
  Member member{.id = agent->type, .agent = *agent, .kind = Member::Kind::kProgram};
  std::string* value = nullptr;
  for (std::size_t i = 1; i < parts.size(); ++i) {
    const std::size_t equals = parts[i].find('=');
    if (equals != std::string_view::npos) {
      value = &(member.parameters[std::string(parts[i].substr(0, equals))] =
                    parts[i].substr(equals + 1));
    } else if (value != nullptr) {
      *value += cat(",", parts[i]);
    } else {
      return {Errc::kUsage, cat("write the parameters of ", name, " as ", name, ",NAME=VALUE")};
    }
  }
  return member;
}

Result<Member> unit_member(const std::string& text) {
  std::string unit = ocf::unit_name(text);
  if (unit.empty() || unit.starts_with('-')) {
    return {Errc::kUsage, cat("'", text, "' is not the name of a unit")};
  }
  if (unit.ends_with(ocf::kServiceSuffix)) unit.resize(unit.size() - ocf::kServiceSuffix.size());
  if (std::ranges::count(base::split(kClusterUnits, " "), unit) > 0) {
    return {Errc::kUsage,
            cat(unit, " is a part of the cluster, and cannot be one of its services")};
  }
  return Member{.id = unit, .agent = {"systemd", "", unit}, .kind = Member::Kind::kProgram};
}

Result<Member> check_member(const std::string& service, const std::string& url,
                            const ServiceOptions& options) {
  const auto target = health::parse_url(url);
  if (!target) return target.error();
  Member member{.id = service + "-check",
                .agent = {"ocf", "systole", "url"},
                .parameters = {{"url", url}},
                .kind = Member::Kind::kCheck};
  // A name is not resolved, so that a fault of the DNS restarts nothing.
  if (!nodes::canonical_address(target->host) && target->host != "localhost" &&
      !options.addresses.empty()) {
    const std::string& first = options.addresses.front();
    member.parameters["address"] = first.substr(0, first.find('/'));
  }
  std::vector<std::string> units(options.units.size());
  std::ranges::transform(options.units, units.begin(), ocf::unit_name);
  if (!units.empty()) member.parameters["units"] = base::join(units, " ");
  return member;
}

/// What only one resource may manage; empty if that is not known for the agent.
std::string claim_of(const ocf::AgentName& agent, std::string_view address,
                     std::string_view folder) {
  if (agent.standard == "systemd" || agent.standard == "service") {
    return "the unit " + ocf::unit_name(agent.type);
  }
  if (agent.type == "ip" || agent.type.starts_with("IPaddr")) return cat("the address ", address);
  return base::to_lower(agent.type) == "filesystem" ? cat("the folder ", folder) : "";
}

bool is_native_address(const Member& member) {
  return member.agent == ocf::AgentName{"ocf", "systole", "ip"};
}

Result<void> make_stateless(Member& member) {
  if (base::to_lower(member.agent.type) == "filesystem" ||
      (member.agent.standard != "ocf" &&
       (member.agent.type.ends_with(".mount") || member.agent.type.ends_with(".automount")))) {
    return {Errc::kUsage,
            "--stateless does not allow mounts: the service can run twice during a split, which "
            "would corrupt the file system"};
  }
  member.stateless = true;
  if (!is_native_address(member)) return {};
  // The kernel of a node whose programs hang still answers for the address.
  member.parameters.emplace("run_arping", "false");
  member.parameters.emplace("nodad", "true");
  // A second copy may have attracted the clients and then disappeared without our knowledge.
  member.parameters.emplace("arp_count_refresh", "1");
  return {};
}

/// The attributes are not set on the group, so that a member that is added later still needs
/// fencing.
void write_stateless(xml::Element primitive, const Member& member) {
  plan_command::set_value(primitive, plan_command::kMeta, "stateless", "true");
  // These two are implied, unless the resource defaults have other values.
  plan_command::set_value(primitive, plan_command::kMeta, "requires", "nothing");
  plan_command::set_value(primitive, plan_command::kMeta, "multiple-active", "stop_unexpected");
  if (!is_native_address(member)) return;
  // A node without its cable tries a takeover and fails. It must be usable soon after the repair.
  plan_command::set_value(primitive, plan_command::kMeta, "failure-timeout", "10s");
  // The interval limits how long clients send to a copy that has disappeared.
  for (xml::Element operation : primitive.first_child("operations").children("op")) {
    if (operation.attribute("name") == "monitor") operation.set_attribute("interval", "2s");
  }
}

bool is_as_planned(xml::Element primitive, const Member& member) {
  const auto stateless = plan_command::value_of(primitive, plan_command::kMeta, "stateless");
  return plan_command::agent_of(primitive) == member.agent &&
         base::parse_bool(stateless.value_or("")).value_or(false) == member.stateless &&
         std::ranges::all_of(member.parameters, [&](const auto& parameter) {
           return plan_command::value_of(primitive, kInstance, parameter.first) == parameter.second;
         });
}

}  // namespace

Result<void> check_unclaimed(xml::Element configuration, const Member& member) {
  plan_command::Parameters own = member.parameters;
  const std::string claim = claim_of(member.agent, own["ip"], own["directory"]);
  for (const xml::Element other : plan_command::elements_in(configuration)) {
    if (claim.empty() || !other.is("primitive")) continue;
    const auto value = [&](std::string_view name) {
      return plan_command::value_of(other, kInstance, name).value_or("");
    };
    if (claim_of(plan_command::agent_of(other), value("ip"), value("directory")) != claim) continue;
    return {Errc::kExists, cat("the resource ", other.id(), " already manages ", claim)};
  }
  return {};
}

Result<std::vector<Member>> plan_members(const std::string& service,
                                         const ServiceOptions& options) {
  if (!xml::is_name(service)) {
    return {Errc::kUsage,
            cat("'", service, "' cannot be a name; begin with a letter, and use letters, ",
                "digits, '-', '_' and '.'")};
  }
  std::vector<Member> members;
  for (const auto& [texts, read] :
       {std::pair(&options.mounts, &mount_member), std::pair(&options.addresses, &address_member),
        std::pair(&options.agents, &agent_member), std::pair(&options.units, &unit_member)}) {
    for (const std::string& text : *texts) {
      auto member = read(text);
      if (!member) return member.error();
      const auto is_odd = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) == 0; };
      std::ranges::replace_if(member->id, is_odd, '-');
      member->id = cat(service, "-", member->id);
      members.push_back(*std::move(member));
    }
  }
  if (members.empty()) return {Errc::kUsage, "give --address, --mount, --unit or --agent"};
  for (const std::string& url : options.checks) {
    auto member = check_member(service, url, options);
    if (!member) return member.error();
    members.push_back(*std::move(member));
  }
  if (!options.needs.empty()) {
    auto member = plan_needs(service, options);
    if (!member) return member.error();
    members.push_back(*std::move(member));
  }
  if (!options.stateless) return members;
  for (Member& member : members) {
    if (auto made = make_stateless(member); !made) return made.error();
  }
  return members;
}

Result<void> check_parameters(const Member& member) {
  const std::string agent = ocf::to_string(member.agent);
  for (const auto& [name, value] : member.parameters) {
    if (member.metadata.parameter(name) != nullptr) continue;
    return {Errc::kUsage, cat(agent, " has no parameter '", name, "'")};
  }
  for (const ocf::ParameterMetadata& parameter : member.metadata.parameters) {
    const bool has_default = !parameter.default_value.value_or("").empty();
    if (!parameter.required || has_default || member.parameters.contains(parameter.name)) continue;
    return {Errc::kUsage, cat(agent, " needs the parameter ", parameter.name)};
  }
  return {};
}

Result<void> put_service(xml::Element configuration, const std::string& service,
                         const std::vector<Member>& members) {
  if (plan_command::has_id(configuration, service)) {
    const xml::Element known =
        plan_command::find_resource(configuration, service).value_or(configuration);
    const auto children = known.children("primitive");
    std::vector<xml::Element> primitives(children.begin(), children.end());
    if (const xml::Element clone = find_needs(configuration, service)) {
      primitives.push_back(clone.first_child("primitive"));
    }
    if (std::equal(primitives.begin(), primitives.end(), members.begin(), members.end(),
                   is_as_planned)) {
      return {};
    }
    return {Errc::kExists,
            cat("the name ", service, " is in use; to change a service, use systole ",
                "config edit, or remove it first")};
  }
  const xml::Element group =
      plan_command::append_with_id(configuration.first_child("resources"), "group", service);
  // Without stickiness, the service would be interrupted again when a failed node returns.
  plan_command::set_value(group, plan_command::kMeta, "resource-stickiness", "100");
  plan_command::set_value(group, plan_command::kMeta, "failure-policy", "retry");
  std::string first_program;
  for (const Member& member : members) {
    if (auto free = check_unclaimed(configuration, member); !free) return free;
    const auto parent =
        member.kind == Member::Kind::kNeeds ? put_needs(configuration, group) : group;
    if (!parent) return parent.error();
    const xml::Element primitive =
        plan_command::append_primitive(*parent, member.id, member.agent, member.metadata);
    if (member.kind == Member::Kind::kProgram && first_program.empty())
      first_program = primitive.id();
    // A failure then restarts that resource with all that follow it, and counts as its failure.
    if (member.kind == Member::Kind::kCheck && !first_program.empty()) {
      plan_command::set_value(primitive, plan_command::kMeta, "container", first_program);
    }
    for (const auto& [name, value] : member.parameters) {
      plan_command::set_value(primitive, kInstance, name, value);
    }
    // An address fails while a switch restarts, and must not ban the node for good.
    if (is_native_address(member)) {
      plan_command::set_value(primitive, plan_command::kMeta, "failure-timeout", "60s");
    }
    if (member.stateless) write_stateless(primitive, member);
  }
  return {};
}

}  // namespace systole::crmd::service_command
