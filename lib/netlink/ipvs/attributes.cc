#include "lib/netlink/ipvs/attributes.h"

#include <arpa/inet.h>
#include <linux/ip_vs.h>

#include <algorithm>
#include <array>
#include <bit>

namespace systole::ipvs {
namespace {

/// IP_VS_SVC_F_SCHED1 is bit 3, and the other two scheduler flags follow it.
constexpr int kSchedulerFlagShift = 3;
constexpr std::uint32_t kSchedulerFlagMask = 7;

/// The nested attributes of one object in a reply.
class Fields {
 public:
  Fields(const netlink::Reply& message, std::uint16_t object)
      : attributes_(message.attributes(netlink::kGenericHeaderSize).nested(object)) {}

  bool has(std::uint16_t type) const { return attributes_.bytes(type).has_value(); }

  template <typename T>
  T get(std::uint16_t type) const {
    return attributes_.get<T>(type).value_or(T{});
  }

  std::string text(std::uint16_t type) const { return attributes_.string(type).value_or(""); }

  /// The kernel sends 16 bytes for an IPv4 address too.
  netlink::IpAddress address(std::uint16_t type, std::uint16_t family) const {
    std::array<std::uint8_t, 16> bytes{};
    const netlink::Bytes sent = attributes_.bytes(type).value_or(netlink::Bytes());
    std::copy_n(sent.begin(), std::min(sent.size(), bytes.size()), bytes.begin());
    return netlink::IpAddress::from_bytes(std::span(bytes).first(family == AF_INET6 ? 16 : 4))
        .value_or(netlink::IpAddress());
  }

 private:
  netlink::Attributes attributes_;
};

/// An address in the 16 bytes of the kernel's union nf_inet_addr.
std::array<std::uint8_t, 16> padded(const netlink::IpAddress& address) {
  std::array<std::uint8_t, 16> bytes{};
  std::ranges::copy(address.bytes(), bytes.begin());
  return bytes;
}

void put_id_members(netlink::Request& message, const ServiceId& id) {
  const netlink::IpAddress& address = id.endpoint.address;
  message.put<std::uint16_t>(IPVS_SVC_ATTR_AF, address.family());
  if (id.mark != 0) {
    message.put<std::uint32_t>(IPVS_SVC_ATTR_FWMARK, id.mark);
    return;
  }
  message.put<std::uint16_t>(IPVS_SVC_ATTR_PROTOCOL, static_cast<std::uint16_t>(id.protocol));
  message.put(IPVS_SVC_ATTR_ADDR, padded(address));
  message.put<std::uint16_t>(IPVS_SVC_ATTR_PORT, htons(id.endpoint.port));
}

/// The kernel takes a mask for IPv4 and a prefix length for IPv6.
std::uint32_t netmask_of(const Service& service) {
  if (service.id.endpoint.address.is_ipv6()) return service.persistent_prefix;
  if (service.persistent_prefix == 0) return 0;
  return htonl(~std::uint32_t{0} << (32 - service.persistent_prefix));
}

}  // namespace

void put_service_id(netlink::Request& message, const ServiceId& id) {
  const std::size_t nest = message.begin_nested(IPVS_CMD_ATTR_SERVICE);
  put_id_members(message, id);
  message.end_nested(nest);
}

void put_service(netlink::Request& message, const Service& service) {
  ip_vs_flags flags{.flags = 0, .mask = ~std::uint32_t{0}};
  flags.flags = (service.scheduler_flags & kSchedulerFlagMask) << kSchedulerFlagShift;
  if (service.persistent_seconds != 0) flags.flags |= IP_VS_SVC_F_PERSISTENT;
  if (service.one_packet) flags.flags |= IP_VS_SVC_F_ONEPACKET;

  const std::size_t nest = message.begin_nested(IPVS_CMD_ATTR_SERVICE);
  put_id_members(message, service.id);
  message.put_string(IPVS_SVC_ATTR_SCHED_NAME, service.scheduler);
  if (!service.persistence_engine.empty()) {
    message.put_string(IPVS_SVC_ATTR_PE_NAME, service.persistence_engine);
  }
  message.put(IPVS_SVC_ATTR_FLAGS, flags);
  message.put<std::uint32_t>(IPVS_SVC_ATTR_TIMEOUT, service.persistent_seconds);
  message.put<std::uint32_t>(IPVS_SVC_ATTR_NETMASK, netmask_of(service));
  message.end_nested(nest);
}

void put_destination(netlink::Request& message, const Destination& destination) {
  const netlink::IpAddress& address = destination.endpoint.address;
  const std::size_t nest = message.begin_nested(IPVS_CMD_ATTR_DEST);
  message.put<std::uint16_t>(IPVS_DEST_ATTR_ADDR_FAMILY, address.family());
  message.put(IPVS_DEST_ATTR_ADDR, padded(address));
  message.put<std::uint16_t>(IPVS_DEST_ATTR_PORT, htons(destination.endpoint.port));
  message.put<std::uint32_t>(IPVS_DEST_ATTR_FWD_METHOD,
                             static_cast<std::uint32_t>(destination.method));
  message.put<std::uint32_t>(IPVS_DEST_ATTR_WEIGHT, destination.weight);
  message.put<std::uint32_t>(IPVS_DEST_ATTR_U_THRESH, destination.upper_threshold);
  message.put<std::uint32_t>(IPVS_DEST_ATTR_L_THRESH, destination.lower_threshold);
  if (destination.tunnel_type != TunnelType::kIpip) {
    message.put<std::uint8_t>(IPVS_DEST_ATTR_TUN_TYPE,
                              static_cast<std::uint8_t>(destination.tunnel_type));
    message.put<std::uint16_t>(IPVS_DEST_ATTR_TUN_PORT, htons(destination.tunnel_port));
  }
  message.end_nested(nest);
}

void put_sync_daemon(netlink::Request& message, SyncRole role, const SyncSettings* settings) {
  const std::size_t nest = message.begin_nested(IPVS_CMD_ATTR_DAEMON);
  message.put<std::uint32_t>(IPVS_DAEMON_ATTR_STATE, static_cast<std::uint32_t>(role));
  if (settings != nullptr) {
    const netlink::IpAddress& group = settings->group.address;
    message.put_string(IPVS_DAEMON_ATTR_MCAST_IFN, settings->nic);
    message.put<std::uint32_t>(IPVS_DAEMON_ATTR_SYNC_ID, settings->id);
    message.put_bytes(
        group.is_ipv6() ? IPVS_DAEMON_ATTR_MCAST_GROUP6 : IPVS_DAEMON_ATTR_MCAST_GROUP,
        group.bytes());
    // Unlike the other ports, this one is in host order.
    message.put<std::uint16_t>(IPVS_DAEMON_ATTR_MCAST_PORT, settings->group.port);
  }
  message.end_nested(nest);
}

Service read_service(const netlink::Reply& message) {
  const Fields in(message, IPVS_CMD_ATTR_SERVICE);
  const auto family = in.get<std::uint16_t>(IPVS_SVC_ATTR_AF);
  const std::uint32_t flags = in.get<ip_vs_flags>(IPVS_SVC_ATTR_FLAGS).flags;
  const auto netmask = in.get<std::uint32_t>(IPVS_SVC_ATTR_NETMASK);
  Service service;
  service.id.protocol = static_cast<Protocol>(in.get<std::uint16_t>(IPVS_SVC_ATTR_PROTOCOL));
  service.id.endpoint = {in.address(IPVS_SVC_ATTR_ADDR, family),
                         ntohs(in.get<std::uint16_t>(IPVS_SVC_ATTR_PORT))};
  service.id.mark = in.get<std::uint32_t>(IPVS_SVC_ATTR_FWMARK);
  service.scheduler = in.text(IPVS_SVC_ATTR_SCHED_NAME);
  service.scheduler_flags = (flags >> kSchedulerFlagShift) & kSchedulerFlagMask;
  service.one_packet = (flags & IP_VS_SVC_F_ONEPACKET) != 0;
  if ((flags & IP_VS_SVC_F_PERSISTENT) != 0) {
    service.persistent_seconds = in.get<std::uint32_t>(IPVS_SVC_ATTR_TIMEOUT);
  }
  service.persistent_prefix = family == AF_INET6 ? netmask : std::popcount(netmask);
  service.persistence_engine = in.text(IPVS_SVC_ATTR_PE_NAME);
  return service;
}

DestinationEntry read_destination(const netlink::Reply& message) {
  const Fields in(message, IPVS_CMD_ATTR_DEST);
  const auto family = in.get<std::uint16_t>(IPVS_DEST_ATTR_ADDR_FAMILY);
  const Destination destination{
      .endpoint = {in.address(IPVS_DEST_ATTR_ADDR, family),
                   ntohs(in.get<std::uint16_t>(IPVS_DEST_ATTR_PORT))},
      .method = static_cast<Method>(in.get<std::uint32_t>(IPVS_DEST_ATTR_FWD_METHOD)),
      .tunnel_type = static_cast<TunnelType>(in.get<std::uint8_t>(IPVS_DEST_ATTR_TUN_TYPE)),
      .tunnel_port = ntohs(in.get<std::uint16_t>(IPVS_DEST_ATTR_TUN_PORT)),
      .weight = in.get<std::uint32_t>(IPVS_DEST_ATTR_WEIGHT),
      .upper_threshold = in.get<std::uint32_t>(IPVS_DEST_ATTR_U_THRESH),
      .lower_threshold = in.get<std::uint32_t>(IPVS_DEST_ATTR_L_THRESH),
  };
  return {destination, in.get<std::uint32_t>(IPVS_DEST_ATTR_ACTIVE_CONNS),
          in.get<std::uint32_t>(IPVS_DEST_ATTR_INACT_CONNS)};
}

std::pair<SyncRole, SyncSettings> read_sync_daemon(const netlink::Reply& message) {
  const Fields in(message, IPVS_CMD_ATTR_DAEMON);
  SyncSettings settings;
  settings.nic = in.text(IPVS_DAEMON_ATTR_MCAST_IFN);
  settings.id = in.get<std::uint32_t>(IPVS_DAEMON_ATTR_SYNC_ID);
  settings.group.address = in.has(IPVS_DAEMON_ATTR_MCAST_GROUP6)
                               ? in.address(IPVS_DAEMON_ATTR_MCAST_GROUP6, AF_INET6)
                               : in.address(IPVS_DAEMON_ATTR_MCAST_GROUP, AF_INET);
  settings.group.port = in.get<std::uint16_t>(IPVS_DAEMON_ATTR_MCAST_PORT);
  return {static_cast<SyncRole>(in.get<std::uint32_t>(IPVS_DAEMON_ATTR_STATE)), settings};
}

}  // namespace systole::ipvs
