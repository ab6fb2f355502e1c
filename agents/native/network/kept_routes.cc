#include "agents/native/network/kept_routes.h"

#include <linux/rtnetlink.h>

#include <algorithm>

namespace systole::native {
namespace {

using netlink::InterfaceAddress;
using netlink::Route;

bool is_needed_by_node(const Route& route, const std::vector<InterfaceAddress>& remaining) {
  if (route.table != RT_TABLE_MAIN) return false;
  if (route.prefix_length == 0) return true;
  return std::ranges::any_of(remaining, [&](const InterfaceAddress& other) {
    const bool wants_route =
        route.protocol != RTPROT_KERNEL || (other.flags & IFA_F_NOPREFIXROUTE) == 0;
    return wants_route && other.link == route.attached_link() &&
           other.prefix_length == route.prefix_length && other.reaches(route.destination);
  });
}

bool is_static_twin(const Route& route, const InterfaceAddress& removed) {
  return route.attached_link() == removed.link && route.prefix_length == removed.prefix_length &&
         route.contains(removed.address) &&
         (route.protocol == RTPROT_BOOT || route.protocol == RTPROT_STATIC);
}

}  // namespace

std::vector<KeptRoute> routes_to_keep(const std::vector<Route>& routes,
                                      const InterfaceAddress& removed,
                                      const std::vector<InterfaceAddress>& remaining) {
  const bool is_last =
      std::ranges::find(remaining, removed.link, &InterfaceAddress::link) == remaining.end();
  const bool stays_local =
      std::ranges::find(remaining, removed.address, &InterfaceAddress::address) != remaining.end();
  std::vector<KeptRoute> kept;
  for (const Route& route : routes) {
    const bool loses_source = route.source == removed.address && !stays_local;
    if (removed.address.is_ipv6()) {
      if (!is_static_twin(route, removed)) continue;
      kept.push_back({route});
    } else if (loses_source) {
      if (!is_needed_by_node(route, remaining)) continue;
      // The kernel has added such a route itself if it has promoted a secondary address.
      kept.push_back({route, netlink::OnConflict::kFail});
    } else if (is_last && route.protocol != RTPROT_KERNEL && route.hops.size() == 1 &&
               route.hops[0].link == removed.link) {
      kept.push_back({route});
    } else {
      continue;
    }
    if (loses_source) kept.back().route.source.reset();
  }
  // A gateway must be reachable before a route can use it.
  std::stable_partition(kept.begin(), kept.end(),
                        [](const KeptRoute& each) { return each.route.attached_link() != 0; });
  return kept;
}

}  // namespace systole::native
