#include "crmd/tickler/udp_rules.h"

#include <algorithm>
#include <array>

#include "lib/base/fnv.h"
#include "lib/base/strings.h"

namespace systole::tickler {
namespace {

using base::cat;

/// A set of the kernel. Each element is a client's address and port, and the server's port.
struct ClientSet {
  std::string_view name;
  std::string_view timeout;
  /// The kernel allocates the buckets for a smaller set at once, and lets such a one grow.
  int size;
};

/// The clients that have asked. Many short requests can fill the lasting set, which a tunnel needs
/// for its pauses. They still get their answers through the recent one.
constexpr std::array kAsking = {ClientSet{"lasting", "3m", 65536},
                                ClientSet{"recent", "5s", 131072}};
/// The clients that the program has answered from the right address by itself. Its other packets to
/// them have their source on purpose, as with two IPsec tunnels to one peer.
constexpr ClientSet kServed{"served", "3m", 65536};
constexpr std::array kClientSets = {kAsking[0], kAsking[1], kServed};

std::string set_name(const ClientSet& set, const netlink::IpAddress& address) {
  std::string name = cat(set.name, "_", address.text());
  std::ranges::replace(name, ':', '_');
  return name;
}

std::string set_definitions(const netlink::IpAddress& address) {
  std::string text;
  for (const ClientSet& set : kClientSets) {
    text += cat("set ", set_name(set, address), " { type ipv", address.is_ipv6() ? 6 : 4,
                "_addr . inet_service . inet_service; flags dynamic, timeout; timeout ",
                set.timeout, "; size ", set.size, "; }\n");
  }
  return text;
}

std::string request_rules(const netlink::IpAddress& address) {
  const std::string_view ip = address.is_ipv6() ? "ip6" : "ip";
  std::string text;
  for (const ClientSet& set : kAsking) {
    const std::string client =
        cat("@", set_name(set, address), " { ", ip, " saddr . udp sport . udp dport }\n");
    text += cat(ip, " daddr ", address.text(), " update ", client);
    text += cat(ip, " daddr != ", address.text(), " delete ", client);
  }
  return text;
}

std::string answer_rules(const netlink::IpAddress& address) {
  const std::string_view ip = address.is_ipv6() ? "ip6" : "ip";
  const std::string client = cat(ip, " daddr . udp dport . udp sport");
  const std::string served = set_name(kServed, address);
  std::string text = cat(ip, " saddr ", address.text(), " update @", served, " { ", client, " }\n");
  for (const ClientSet& set : kAsking) {
    const std::string name = set_name(set, address);
    text += cat(client, " @", name, " ", client, " != @", served, " update @", name, " { ", client,
                " } ", ip, " saddr set ", address.text(), " accept\n");
  }
  return text;
}

}  // namespace

std::string udp_marker_chain(const std::set<netlink::IpAddress>& addresses) {
  std::string text;
  for (const netlink::IpAddress& address : addresses) text += address.text() + " ";
  return cat("addresses_", base::fnv1a(text) % 1'000'000'000);
}

std::string udp_rules(const std::set<netlink::IpAddress>& addresses) {
  std::string sets;
  std::string requests;
  std::string answers;
  for (const netlink::IpAddress& address : addresses) {
    sets += set_definitions(address);
    requests += request_rules(address);
    answers += answer_rules(address);
  }
  // A request counts only if the firewall has let it pass. An answer is corrected before connection
  // tracking and the firewall see it, and is routed again with its new source.
  return cat("add table inet ", kUdpTable, "\nflush table inet ", kUdpTable, "\ntable inet ",
             kUdpTable, " {\n", sets, "chain requests {\n", requests, "}\nchain answers {\n",
             answers, "}\nchain ", udp_marker_chain(addresses), " {\nreturn\n}\n", R"(chain input {
type filter hook input priority 200;
meta l4proto udp socket wildcard 1 jump requests
}
chain output {
type route hook output priority -310;
meta l4proto udp socket wildcard 1 jump answers
}
}
)");
}

std::string udp_client_removal(const netlink::IpAddress& address) {
  std::string text;
  for (const ClientSet& set : kClientSets)
    text += cat("flush set inet ", kUdpTable, " ", set_name(set, address), "\n");
  return text;
}

std::string udp_table_removal() {
  return cat("add table inet ", kUdpTable, "\ndelete table inet ", kUdpTable, "\n");
}

}  // namespace systole::tickler
