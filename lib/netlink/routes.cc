#include "lib/netlink/routes.h"

#include <linux/rtnetlink.h>
#include <sys/socket.h>

#include <array>
#include <cstring>
#include <utility>

#include "lib/base/strings.h"

namespace systole::netlink {
namespace {

/// The attributes that describe a route. The others in a dump report its state.
constexpr std::array<uint16_t, 13> kRouteAttributes = {
    RTA_TABLE,     RTA_DST,  RTA_SRC,  RTA_OIF,        RTA_GATEWAY, RTA_VIA,    RTA_PRIORITY,
    RTA_MULTIPATH, RTA_FLOW, RTA_PREF, RTA_ENCAP_TYPE, RTA_ENCAP,   RTA_METRICS};

std::optional<IpAddress> gateway_in(const Attributes& attributes) {
  // A gateway of the other family follows the number of that family.
  if (const auto via = attributes.bytes(RTA_VIA); via && via->size() > sizeof(rtvia)) {
    return IpAddress::from_bytes(via->subspan(sizeof(rtvia)));
  }
  return IpAddress::from_bytes(attributes.bytes(RTA_GATEWAY).value_or(Bytes()));
}

std::vector<NextHop> hops_in(const Attributes& attributes) {
  if (const auto link = attributes.get<int>(RTA_OIF)) return {{*link, gateway_in(attributes)}};
  std::vector<NextHop> hops;
  for (Bytes rest = attributes.bytes(RTA_MULTIPATH).value_or(Bytes());
       rest.size() >= sizeof(rtnexthop);) {
    rtnexthop hop{};
    std::memcpy(&hop, rest.data(), sizeof hop);
    if (hop.rtnh_len < sizeof hop || hop.rtnh_len > rest.size()) break;
    const Attributes nested(rest.first(hop.rtnh_len).subspan(sizeof hop));
    hops.push_back({hop.rtnh_ifindex, gateway_in(nested)});
    rest = rest.subspan(hop.rtnh_len);
  }
  return hops;
}

}  // namespace

std::optional<Route> parse_route(Reply reply, uint8_t family) {
  const auto header = reply.header<rtmsg>();
  if (header.rtm_family != family || header.rtm_type != RTN_UNICAST) return std::nullopt;
  if ((header.rtm_flags & RTM_F_CLONED) != 0) return std::nullopt;
  const Attributes attributes = reply.attributes(sizeof header);
  constexpr std::array<uint8_t, 16> kZeros{};
  const auto destination = IpAddress::from_bytes(
      attributes.bytes(RTA_DST).value_or(Bytes(kZeros).first(family == AF_INET ? 4 : 16)));
  if (!destination) return std::nullopt;
  Route route{.destination = *destination,
              .prefix_length = header.rtm_dst_len,
              .table = attributes.get<uint32_t>(RTA_TABLE).value_or(header.rtm_table),
              .protocol = header.rtm_protocol,
              .metric = attributes.get<uint32_t>(RTA_PRIORITY).value_or(0),
              .source = IpAddress::from_bytes(attributes.bytes(RTA_PREFSRC).value_or(Bytes())),
              .hops = hops_in(attributes)};
  route.message = std::move(reply);
  return route;
}

int Route::attached_link() const {
  return prefix_length > 0 && hops.size() == 1 && !hops[0].gateway ? hops[0].link : 0;
}

bool Route::contains(const IpAddress& address) const {
  return destination.same_network(address, prefix_length);
}

base::Result<std::vector<Route>> list_routes(Socket& socket, uint8_t family) {
  rtmsg wanted{};
  wanted.rtm_family = family;
  auto replies = socket.query(Request(RTM_GETROUTE, NLM_F_DUMP, wanted));
  if (!replies) return failed_to("list the routes", replies.error());
  std::vector<Route> routes;
  for (Reply& reply : *replies) {
    if (auto route = parse_route(std::move(reply), family)) routes.push_back(*std::move(route));
  }
  return routes;
}

std::optional<Route> selected_route(Socket& socket, const IpAddress& address) {
  rtmsg wanted{};
  wanted.rtm_family = address.family();
  wanted.rtm_dst_len = static_cast<uint8_t>(address.bits());
  wanted.rtm_flags = RTM_F_FIB_MATCH;
  Request request(RTM_GETROUTE, 0, wanted);
  request.put_bytes(RTA_DST, address.bytes());
  // Each kind of route or rule that rejects the packet has an error number of its own.
  auto replies = socket.query(request);
  if (!replies || replies->empty()) return std::nullopt;
  return parse_route(std::move(replies->front()), address.family());
}

base::Result<void> add_route(Socket& socket, const Route& route, OnConflict on_conflict) {
  auto header = route.message.header<rtmsg>();
  // The kernel refuses the flags with which it reports a state, such as RTNH_F_LINKDOWN.
  header.rtm_flags &= RTNH_F_ONLINK;
  uint16_t mode = on_conflict == OnConflict::kFail ? NLM_F_EXCL : NLM_F_APPEND;
  if (on_conflict == OnConflict::kReplace) mode = NLM_F_REPLACE;
  Request request(RTM_NEWROUTE, NLM_F_CREATE | mode, header);
  const Attributes attributes = route.message.attributes(sizeof header);
  for (const uint16_t type : kRouteAttributes) {
    if (const auto value = attributes.bytes(type)) request.put_bytes(type, *value);
  }
  if (route.source) request.put_bytes(RTA_PREFSRC, route.source->bytes());
  const auto done = socket.execute(request);
  if (done) return {};
  return failed_to(
      base::cat("add the route to ", route.destination.text(), "/", route.prefix_length),
      done.error());
}

}  // namespace systole::netlink
