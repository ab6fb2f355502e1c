#include "crmd/services/members.h"

#include <algorithm>
#include <cctype>

#include "agents/native/health/target.h"
#include "crmd/machines/network.h"
#include "crmd/services/balancer.h"
#include "crmd/services/companions.h"
#include "crmd/services/needs.h"
#include "lib/base/md5.h"
#include "lib/base/strings.h"
#include "lib/ocf/metadata_source.h"
#include "lib/ocf/unit_name.h"
#include "lib/xml/name.h"

namespace systole::crmd::services {
namespace {

using base::cat;
using base::Errc;
using base::Result;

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
  const auto address = machines::canonical_address(text.substr(0, slash));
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

/// See update_checks() in group.cc for the parameters that follow from the other members.
Result<Member> check_member(const std::string& service, const std::string& url) {
  const auto target = health::parse_url(url);
  if (!target) return target.error();
  Member member{.id = service + "-check",
                .agent = {"ocf", "systole", "url"},
                .parameters = {{"url", url}},
                .kind = Member::Kind::kCheck};
  return member;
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

/// Whether `text` is HOST[/PREFIX][,OPTION]..., where no option is another host.
bool is_export(std::string_view text) {
  constexpr int kLongestPrefix = 128;
  constexpr int kLongestIpv4Prefix = 32;
  if (text.empty() || text.starts_with(',') || text.starts_with('-') ||
      text.find_first_of(" \t\n()") != std::string::npos)
    return false;
  const std::vector<std::string_view> words = base::split(text, ",");
  const std::vector<std::string_view> network = base::split(words.front(), "/");
  const int prefix = network.size() > 1 ? base::parse_integer<int>(network[1]).value_or(0) : 0;
  const bool is_ipv6 = words.front().find(':') != std::string_view::npos;
  return prefix <= (is_ipv6 ? kLongestPrefix : kLongestIpv4Prefix) &&
         std::none_of(words.begin() + 1, words.end(), [](std::string_view option) {
           return option.substr(0, option.find('=')).find_first_of("./:*") !=
                  std::string_view::npos;
         });
}

Result<Member> export_member(const std::vector<Member>& members,
                             const std::vector<std::string>& exports) {
  if (members.empty() || members.front().agent.type != "filesystem") {
    return {Errc::kUsage, "--export needs the directory of --mirror or --mount"};
  }
  std::vector<std::string> clients;
  for (const std::string& text : exports) {
    const std::size_t comma = text.find(',');
    if (!is_export(text)) {
      return {Errc::kUsage,
              "--export takes a host or a network and its options, such as "
              "192.0.2.0/24,no_root_squash; repeat it for more networks"};
    }
    clients.push_back(comma == std::string::npos
                          ? text
                          : cat(text.substr(0, comma), "(", text.substr(comma + 1), ")"));
  }
  const auto address = std::ranges::find_if(members, is_native_address);
  if (address == members.end())
    return {Errc::kUsage, "--export needs an --address for its clients"};
  // Clients tell servers apart by this name, so it must differ between clusters.
  return Member{
      .id = "nfs",
      .agent = {"ocf", "systole", "nfs"},
      .parameters = {{"directory", members.front().parameters.at("directory")},
                     {"clients", base::join(clients, " ")},
                     {"server_name",
                      "nfs-" + base::md5_hex(address->parameters.at("ip")).substr(0, 12)}},
      .kind = Member::Kind::kProgram};
}

Result<std::vector<Member>> plan_group(const std::string& service, ServiceOptions options) {
  if (const std::optional<MirroredMount>& mirror = options.mirror) {
    options.mounts.insert(options.mounts.begin(),
                          cat(mirror->device, ",", mirror->directory, ",", mirror->type));
  }
  if (options.balancer)
    options.addresses.insert(options.addresses.begin(), options.balancer->address);
  std::vector<Member> members;
  for (const auto& [texts, read] :
       {std::pair(&options.mounts, &mount_member), std::pair(&options.addresses, &address_member),
        std::pair(&options.agents, &agent_member), std::pair(&options.units, &unit_member)}) {
    for (const std::string& text : *texts) {
      auto member = read(text);
      if (!member) return member.error();
      members.push_back(*std::move(member));
    }
  }
  if (!options.exports.empty()) {
    auto member = export_member(members, options.exports);
    if (!member) return member.error();
    // A client that reached the address before the server would get errors instead of waiting.
    members.insert(std::ranges::find_if(members, is_native_address), *std::move(member));
  }
  bool follows_mount = options.mirror.has_value();
  for (Member& member : members) {
    const auto is_odd = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) == 0; };
    std::ranges::replace_if(member.id, is_odd, '-');
    member.id = cat(service, "-", member.id);
    // What lies on the file system cannot be validated before that is mounted.
    member.can_be_validated =
        !follows_mount || is_native_address(member) || member.agent.type == "nfs";
    follows_mount = follows_mount || member.agent.type == "filesystem";
    if (options.mirror) member.nodes = options.mirror->nodes;
  }
  return members;
}

Result<void> append_member(Result<Member> member, std::vector<Member>& members) {
  if (!member) return member.error();
  members.push_back(*std::move(member));
  return {};
}

}  // namespace

bool is_native_address(const Member& member) {
  return member.agent == ocf::AgentName{"ocf", "systole", "ip"};
}

Result<void> check_service_name(const std::string& service) {
  if (xml::is_name(service)) return {};
  return {Errc::kUsage,
          cat("'", service, "' cannot be a name; begin with a letter, and use letters, ",
              "digits, '-', '_' and '.'")};
}

Result<std::vector<Member>> plan_members(const std::string& service,
                                         const ServiceOptions& options) {
  auto members = plan_group(service, options);
  if (!members) return members;
  Result<void> done;
  if (options.balancer) {
    done = append_member(plan_director(service, *options.balancer, options), *members);
  } else {
    for (const std::string& url : options.checks) {
      if (done) done = append_member(check_member(service, url), *members);
    }
  }
  if (done && !options.needs.empty()) done = append_member(plan_needs(service, options), *members);
  if (options.mirror)
    std::ranges::move(plan_mirror(service, *options.mirror), std::back_inserter(*members));
  for (Member& member : *members) {
    if (done && options.stateless) done = make_stateless(member);
  }
  if (!done) return done.error();
  return members;
}

Result<void> read_metadata(std::vector<Member>& members) {
  for (Member& member : members) {
    const auto text = ocf::read_metadata_text(member.agent, {"PATH=/usr/sbin:/usr/bin:/sbin:/bin"});
    auto metadata = text ? ocf::parse_metadata(*text) : text.error();
    if (!metadata) {
      return {metadata.error().code, cat("cannot use the agent ", ocf::to_string(member.agent),
                                         ": ", metadata.error().message)};
    }
    member.metadata = *std::move(metadata);
    if (auto valid = check_parameters(member); !valid) return valid;
  }
  return {};
}

}  // namespace systole::crmd::services
