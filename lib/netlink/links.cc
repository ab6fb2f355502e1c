#include "lib/netlink/links.h"

#include <sys/socket.h>

#include <linux/if.h>
#include <linux/if_arp.h>
#include <linux/rtnetlink.h>

#include <algorithm>
#include <utility>

#include "lib/base/strings.h"

namespace systole::netlink {
namespace {

ifinfomsg link_header(int index) {
  ifinfomsg header{};
  header.ifi_index = index;
  return header;
}

/// Higher for a port that is more likely to lead to other machines. Guests have taps, and
/// containers have veths. Inside a container, a veth is the uplink.
int uplink_rank(const Link& port) {
  if (port.kind == "tun" || port.kind == "dummy") return 0;
  return port.kind == "veth" ? 1 : 2;
}

bool is_stacked(const Link& link) {
  return link.kind == "vlan" || link.kind == "macvlan";
}

bool has_lost_uplink(const Link& link, const std::vector<Link>& links) {
  if (is_stacked(link)) {
    const auto parent = std::ranges::find(links, link.parent, &Link::index);
    return parent != links.end() && !parent->carrier;
  }
  if (link.kind != "bridge") return false;
  std::pair best(-1, true);
  for (const Link& port : links) {
    if (port.master == link.index) best = std::max(best, {uplink_rank(port), port.carrier});
  }
  return best.first > 0 && !best.second;
}

base::Result<Link> with_uplink(Socket& socket, Link link) {
  if (!link.carrier || (link.kind != "bridge" && !is_stacked(link))) return link;
  const auto links = list_links(socket);
  if (!links) return links.error();
  link.carrier = !has_lost_uplink(link, *links);
  return link;
}

base::Result<Link> query_link(Socket& socket, const Request& request, std::string_view name) {
  const auto replies = socket.query(request);
  if (replies && !replies->empty()) return with_uplink(socket, parse_link(replies->front()));
  if (replies || replies.error().code == base::Errc::kNotFound) {
    return {base::Errc::kNotFound, base::cat("interface ", name, " does not exist")};
  }
  return failed_to(base::cat("read interface ", name), replies.error());
}

}  // namespace

Link parse_link(const Reply& reply) {
  const auto header = reply.header<ifinfomsg>();
  const Attributes attributes = reply.attributes(sizeof header);
  Link link;
  link.index = header.ifi_index;
  link.name = attributes.string(IFLA_IFNAME).value_or("");
  link.kind = attributes.nested(IFLA_LINKINFO).string(IFLA_INFO_KIND).value_or("");
  // An index in another namespace would be mistaken for one of ours.
  if (!attributes.bytes(IFLA_LINK_NETNSID)) {
    link.parent = attributes.get<int>(IFLA_LINK).value_or(0);
  }
  link.master = attributes.get<int>(IFLA_MASTER).value_or(0);
  if (header.ifi_type == ARPHRD_ETHER) link.mac = attributes.get<MacAddress>(IFLA_ADDRESS);
  link.up = (header.ifi_flags & IFF_UP) != 0;
  link.carrier = (header.ifi_flags & IFF_LOWER_UP) != 0;
  link.had_carrier = link.carrier || attributes.get<uint32_t>(IFLA_CARRIER_UP_COUNT) != 0U;
  link.loopback = (header.ifi_flags & IFF_LOOPBACK) != 0;
  link.uses_arp = (header.ifi_flags & (IFF_NOARP | IFF_LOOPBACK)) == 0;
  return link;
}

void follow_uplinks(std::vector<Link>& links) {
  for (bool has_changed = true; std::exchange(has_changed, false);) {
    for (Link& link : links) {
      if (!link.carrier || !has_lost_uplink(link, links)) continue;
      link.carrier = false;
      has_changed = true;
    }
  }
}

base::Result<std::vector<Link>> list_links(Socket& socket) {
  const auto replies = socket.query(Request(RTM_GETLINK, NLM_F_DUMP, link_header(0)));
  if (!replies) return failed_to("list the interfaces", replies.error());
  std::vector<Link> links;
  for (const Reply& reply : *replies) links.push_back(parse_link(reply));
  follow_uplinks(links);
  return links;
}

base::Result<Link> find_link(Socket& socket, std::string_view name) {
  if (name.empty() || name.size() >= ALTIFNAMSIZ) {
    return {base::Errc::kNotFound, base::cat("interface ", name, " does not exist")};
  }
  Request request(RTM_GETLINK, 0, link_header(0));
  request.put_string(name.size() < IFNAMSIZ ? IFLA_IFNAME : IFLA_ALT_IFNAME, name);
  return query_link(socket, request, name);
}

base::Result<Link> find_link(Socket& socket, int index) {
  return query_link(socket, Request(RTM_GETLINK, 0, link_header(index)), base::cat("#", index));
}

base::Result<void> set_link_up(Socket& socket, const Link& link, bool up) {
  ifinfomsg header = link_header(link.index);
  header.ifi_change = IFF_UP;
  header.ifi_flags = up ? IFF_UP : 0;
  const auto done = socket.execute(Request(RTM_NEWLINK, 0, header));
  if (done) return {};
  return failed_to(base::cat("set interface ", link.name, up ? " up" : " down"), done.error());
}

base::Result<void> add_macvlan(Socket& socket, std::string_view name, const Link& parent,
                               const MacAddress& mac) {
  Request request(RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL, link_header(0));
  request.put_string(IFLA_IFNAME, name);
  request.put(IFLA_LINK, parent.index);
  request.put(IFLA_ADDRESS, mac);
  const size_t info = request.begin_nested(IFLA_LINKINFO);
  request.put_string(IFLA_INFO_KIND, "macvlan");
  const size_t data = request.begin_nested(IFLA_INFO_DATA);
  request.put<uint32_t>(IFLA_MACVLAN_MODE, MACVLAN_MODE_BRIDGE);
  request.end_nested(data);
  request.end_nested(info);
  const auto done = socket.execute(request);
  if (done) return {};
  return failed_to(base::cat("create macvlan ", name, " on ", parent.name), done.error());
}

base::Result<void> remove_link(Socket& socket, const Link& link) {
  const auto done = socket.execute(Request(RTM_DELLINK, 0, link_header(link.index)));
  if (done) return {};
  return failed_to(base::cat("remove interface ", link.name), done.error());
}

}  // namespace systole::netlink
