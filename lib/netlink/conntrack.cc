#include "lib/netlink/conntrack.h"

#include <netinet/in.h>

#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_conntrack_tcp.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <linux/netlink.h>

#include <optional>
#include <vector>

namespace systole::netlink {
namespace {

Request conntrack_request(uint8_t command, uint16_t flags, uint8_t family) {
  return {static_cast<uint16_t>(NFNL_SUBSYS_CTNETLINK << 8 | command), flags,
          nfgenmsg{.nfgen_family = family, .version = NFNETLINK_V0, .res_id = 0}};
}

/// Nothing for another protocol than TCP.
std::optional<TrackedConnection> parse_tracked(const Attributes& entry) {
  const Attributes addresses = entry.nested(CTA_TUPLE_ORIG).nested(CTA_TUPLE_IP);
  const Attributes ports = entry.nested(CTA_TUPLE_ORIG).nested(CTA_TUPLE_PROTO);
  if (ports.get<uint8_t>(CTA_PROTO_NUM) != IPPROTO_TCP) return std::nullopt;
  const auto end_of = [&](uint16_t ipv4, uint16_t ipv6, uint16_t port) {
    const Bytes bytes = addresses.bytes(ipv4).value_or(addresses.bytes(ipv6).value_or(Bytes()));
    return TcpEnd{IpAddress::from_bytes(bytes).value_or(IpAddress()),
                  ntohs(ports.get<uint16_t>(port).value_or(0))};
  };
  const uint8_t state = entry.nested(CTA_PROTOINFO)
                            .nested(CTA_PROTOINFO_TCP)
                            .get<uint8_t>(CTA_PROTOINFO_TCP_STATE)
                            .value_or(TCP_CONNTRACK_NONE);
  return TrackedConnection{end_of(CTA_IP_V4_SRC, CTA_IP_V6_SRC, CTA_PROTO_SRC_PORT),
                           end_of(CTA_IP_V4_DST, CTA_IP_V6_DST, CTA_PROTO_DST_PORT),
                           state >= TCP_CONNTRACK_SYN_SENT && state <= TCP_CONNTRACK_LAST_ACK};
}

base::Result<void> dump_tracked(
    Socket& socket, Translation which,
    const std::function<void(const TrackedConnection&, const Attributes&)>& visit) {
  const uint32_t mask = htonl(IPS_DST_NAT);
  const uint32_t wanted = which == Translation::kDestination ? mask : 0;
  Request request = conntrack_request(IPCTNL_MSG_CT_GET, NLM_F_DUMP, AF_UNSPEC);
  request.put(CTA_STATUS, wanted);
  request.put(CTA_STATUS_MASK, mask);
  const auto done = socket.for_each(request, [&](const Reply& reply) {
    const Attributes entry = reply.attributes(sizeof(nfgenmsg));
    // Older kernels ignore the filter in the request.
    if ((entry.get<uint32_t>(CTA_STATUS).value_or(0) & mask) != wanted) return;
    if (const auto connection = parse_tracked(entry)) visit(*connection, entry);
  });
  if (!done) return failed_to("list the tracked connections", done.error());
  return {};
}

}  // namespace

base::Result<void> for_each_tracked(Socket& socket, Translation which,
                                    const std::function<void(const TrackedConnection&)>& visit) {
  return dump_tracked(socket, which,
                      [&](const TrackedConnection& each, const Attributes&) { visit(each); });
}

base::Result<void> delete_tracked(Socket& socket, Translation which,
                                  const std::function<bool(const TrackedConnection&)>& is_chosen) {
  std::vector<Request> requests;
  auto listed =
      dump_tracked(socket, which, [&](const TrackedConnection& each, const Attributes& entry) {
        // A request without a tuple would delete the whole table.
        const std::optional<Bytes> tuple = entry.bytes(CTA_TUPLE_ORIG);
        if (!tuple || !is_chosen(each)) return;
        Request& request = requests.emplace_back(
            conntrack_request(IPCTNL_MSG_CT_DELETE, 0, each.source.address.family()));
        request.put_bytes(CTA_TUPLE_ORIG | NLA_F_NESTED, *tuple);
        // With the id, the request cannot hit a later entry with the same ports.
        for (const uint16_t type : {CTA_ID, CTA_ZONE}) {
          if (const auto value = entry.bytes(type)) request.put_bytes(type, *value);
        }
      });
  if (!listed) return listed;
  for (const Request& request : requests) {
    const auto done = socket.execute(request);
    if (!done && done.error().code != base::Errc::kNotFound)
      return failed_to("delete a tracked connection", done.error());
  }
  return {};
}

}  // namespace systole::netlink
