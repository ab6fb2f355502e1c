#include "lib/import/resources.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/import/block.h"
#include "lib/import/pool.h"

namespace systole::importer {

using base::cat;

FloatingAddress parse_floating_address(Conversion& conversion, const Directive& origin,
                                       std::string_view text) {
  const Words fields = split_fields(text, "/");
  FloatingAddress address{origin_of(origin), conversion.address_of(origin, fields.front())};
  for (std::size_t at = 1; at < fields.size(); ++at) {
    const std::string& field = fields[at];
    const bool is_numeric = field.find_first_not_of("0123456789.") == std::string::npos;
    if (at == 1 && is_numeric) {
      address.netmask = field;
    } else if (is_numeric && address.broadcast.empty()) {
      address.broadcast = field;
    } else if (!is_numeric && at <= 2 && address.nic.empty()) {
      set_interface(conversion, field, address);
    } else {
      conversion.expected(origin, "ADDRESS[/PREFIX][/INTERFACE][/BROADCAST]");
    }
  }
  return address;
}

void set_interface(Conversion& conversion, std::string_view text, FloatingAddress& address) {
  const std::size_t colon = text.find(':');
  address.nic = interface_in(conversion, address.origin, text.substr(0, colon));
  if (colon == std::string_view::npos) return;
  address.label = interface_in(conversion, address.origin, text.substr(colon + 1));
}

void refuse_own_address(Conversion& conversion, const Directive& origin, const Address& address) {
  if (!conversion.is_own_address(address)) return;
  conversion.fail(origin.place,
                  cat(address.text(),
                      " is the own address of a node, so the cluster cannot move it; give the node "
                      "another address, and keep this one as the floating address"));
}

Primitive address_resource(Conversion& conversion, const FloatingAddress& address) {
  const Directive& origin = address.origin;
  const Address& ip = address.address;
  if (!ip.is_unicast()) conversion.expected(origin, "a unicast address");
  refuse_own_address(conversion, origin, ip);
  const bool is_link_local = ip.is_ipv6 && ip.bytes[0] == 0xfe && (ip.bytes[1] & 0xc0) == 0x80;
  if (is_link_local && address.nic.empty()) {
    conversion.expected(origin, "an interface for the link-local address");
  }
  conversion.claim(origin.place,
                   cat("the address ", ip.text(), is_link_local ? "%" + address.nic : ""));
  Primitive resource{.id = conversion.new_id(origin.place, "ip-" + ip.text()),
                     .agent = "ocf:systole:ip",
                     .parameters = {{"ip", ip.text()}}};
  Parameters& parameters = resource.parameters;
  if (!address.netmask.empty()) {
    const int length = ip.prefix_length(address.netmask).value_or(0);
    if (length == 0) conversion.expected(origin, "a netmask or a prefix length");
    parameters.emplace_back("cidr_netmask", cat(length));
  }
  if (!address.nic.empty()) parameters.emplace_back("nic", address.nic);
  if (!address.broadcast.empty()) {
    const std::optional<Address> broadcast = Address::parse(address.broadcast);
    if (ip.is_ipv6 || (address.broadcast != "+" && (!broadcast || broadcast->is_ipv6))) {
      conversion.expected(origin, "an IPv4 broadcast address");
    }
    parameters.emplace_back("broadcast", address.broadcast);
  }
  if (!address.mac.empty()) parameters.emplace_back("vmac", address.mac);
  if (!address.label.empty() && (ip.is_ipv6 || !address.mac.empty())) {
    conversion.note(origin, Outcome::kApproximated,
                    "an IPv6 address or an address with a virtual MAC address has no label");
  } else if (!address.label.empty()) {
    parameters.emplace_back("iflabel", address.label);
  }
  // With the agent's own test, a restart of the switch would fail the address on every node until
  // somebody cleans up. Where the source watches links, a rule does so and recovers by itself.
  parameters.emplace_back("check_carrier", "false");
  conversion.note(origin, Outcome::kConverted, "resource " + resource.id);
  return resource;
}

Primitive script_resource(Conversion& conversion, Place place, std::string_view name,
                          Parameters parameters) {
  for (const auto& [key, value] : parameters) conversion.spend(place, value.size());
  return {.id = conversion.new_id(place, name),
          .agent = "ocf:systole:script",
          .parameters = std::move(parameters),
          .timeout = std::chrono::seconds(120)};
}

std::string hook_line(Conversion& conversion, const Words& commands) {
  conversion.leave_work(
      "A notification command is killed after 60 s. Make sure that each one returns sooner.");
  std::string text;
  // A process that a hook leaves behind would die when it writes to the agent's closed pipe.
  for (const std::string& command : commands) {
    text += cat("timeout -k 5 60 ", command, " >/dev/null 2>&1; ");
  }
  // A hook that fails or hangs must not fail the stop, which would get the node fenced.
  return text + "true";
}

Primitive hook_resource(Conversion& conversion, Place place, std::string_view name,
                        const std::vector<Words>& on_start, const std::vector<Words>& on_stop) {
  const auto line = [&](const std::vector<Words>& commands) {
    Words lines;
    for (const Words& command : commands) lines.push_back(command_line(command));
    return hook_line(conversion, lines);
  };
  Primitive hooks = script_resource(conversion, place, name,
                                    {{"start_cmd", line(on_start)}, {"stop_cmd", line(on_stop)}});
  hooks.timeout = kHookTime * static_cast<int>(std::max(on_start.size(), on_stop.size()) + 1);
  return hooks;
}

void add_node_parameters(Primitive& primitive,
                         std::vector<std::pair<std::string, Parameters>> versions) {
  for (const auto& pair : Parameters(versions.front().second)) {
    const bool is_shared = std::all_of(versions.begin(), versions.end(), [&](const auto& version) {
      return std::find(version.second.begin(), version.second.end(), pair) != version.second.end();
    });
    if (!is_shared) continue;
    primitive.parameters.push_back(pair);
    for (auto& version : versions) std::erase(version.second, pair);
  }
  primitive.node_parameters = std::move(versions);
}

std::string link_test(const std::string& nic) {
  return cat("ip -oneline link show dev ", quoted_word(nic), " | grep -q LOWER_UP");
}

std::string add_clone(Conversion& conversion, Place place, Primitive primitive) {
  std::string id = conversion.new_id(place, primitive.id + "-clone");
  conversion.cluster().clones.push_back({id, std::move(primitive)});
  return id;
}

void add_location(Conversion& conversion, Place place, std::string_view suffix, Location location) {
  location.id = conversion.new_id(place, cat(location.resource, "-", suffix));
  conversion.cluster().locations.push_back(std::move(location));
}

void add_dependency(Conversion& conversion, Place place, const std::string& resource,
                    const std::string& needed) {
  conversion.cluster().dependencies.push_back(
      {conversion.new_id(place, cat(resource, "-after-", needed)),
       conversion.new_id(place, cat(resource, "-with-", needed)), resource, needed});
}

void add_order(Conversion& conversion, Place place, const std::string& first,
               const std::string& then) {
  conversion.cluster().dependencies.push_back(
      {conversion.new_id(place, cat(then, "-after-", first)), "", then, first});
}

bool is_node_word(std::string_view name) {
  constexpr std::size_t kLongestName = 255;
  return is_made_of(name, ".-_:") && name.size() <= kLongestName;
}

}  // namespace systole::importer
