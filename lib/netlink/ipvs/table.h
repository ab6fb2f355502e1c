#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "lib/netlink/ip_address.h"

/// The entries of the kernel's IP virtual server table, as plain values.
namespace systole::ipvs {

struct Endpoint {
  netlink::IpAddress address{};
  std::uint16_t port = 0;  ///< in host order; 0 stands for all ports

  auto operator<=>(const Endpoint&) const = default;
};

/// The numbers are those of the IP header.
enum class Protocol : std::uint8_t { kNone = 0, kTcp = 6, kUdp = 17, kSctp = 132 };

/// Identifies a virtual service: by protocol and endpoint, or by a firewall mark. With a mark, the
/// protocol is kNone and the endpoint is 0.0.0.0 or ::, which gives the address family.
struct ServiceId {
  Protocol protocol = Protocol::kNone;
  Endpoint endpoint{};
  std::uint32_t mark = 0;

  auto operator<=>(const ServiceId&) const = default;
};

struct Service {
  ServiceId id{};
  std::string scheduler{};
  std::uint8_t scheduler_flags = 0;  ///< bits 0 to 2; their meaning depends on the scheduler
  bool one_packet = false;
  std::uint32_t persistent_seconds = 0;  ///< 0: connections are not persistent
  /// Clients that share this many leading address bits go to the same real server.
  std::uint8_t persistent_prefix = 32;
  std::string persistence_engine{};

  bool operator==(const Service&) const = default;
};

/// The numbers of these two are the kernel's.
enum class Method : std::uint8_t { kNat = 0, kLocal = 1, kTunnel = 2, kDirect = 3 };
enum class TunnelType : std::uint8_t { kIpip = 0, kGue = 1, kGre = 2 };

/// A real server of one virtual service.
struct Destination {
  Endpoint endpoint{};
  Method method = Method::kDirect;
  TunnelType tunnel_type = TunnelType::kIpip;
  std::uint16_t tunnel_port = 0;
  std::uint32_t weight = 1;           ///< 0: keeps its connections and gets no new ones
  std::uint32_t upper_threshold = 0;  ///< connections; 0: no limit
  std::uint32_t lower_threshold = 0;

  bool operator==(const Destination&) const = default;
};

/// A destination as the kernel reports it.
struct DestinationEntry {
  Destination destination{};
  std::uint32_t active_connections = 0;
  std::uint32_t inactive_connections = 0;
};

/// The kernel threads that send (master) and receive (backup) the state of connections.
enum class SyncRole : std::uint8_t { kMaster = 1, kBackup = 2 };

struct SyncSettings {
  std::string nic{};
  std::uint32_t id = 0;
  Endpoint group{};  ///< multicast address and UDP port

  bool operator==(const SyncSettings&) const = default;
};

/// How long idle connections stay in the table, in seconds; 0 leaves a value as it is.
struct Timeouts {
  std::uint32_t tcp = 0;
  std::uint32_t tcp_fin = 0;
  std::uint32_t udp = 0;

  bool operator==(const Timeouts&) const = default;
};

/// Reads "ADDRESS", "IPV4:PORT", "[IPV6]" or "[IPV6]:PORT". A missing port becomes 0. Host
/// names are not resolved.
std::optional<Endpoint> parse_endpoint(std::string_view text);
/// Reads "ENDPOINT" (TCP), "tcp/ENDPOINT", "udp/ENDPOINT", "sctp/ENDPOINT", "fwmark/N" or
/// "fwmark6/N". The endpoint must have a port, which may be 0.
std::optional<ServiceId> parse_service_id(std::string_view text);

/// The forms that the functions above read. An endpoint with port 0 is only its address.
std::string to_string(const Endpoint& endpoint);
std::string to_string(const ServiceId& id);
/// "nat", "local", "tunnel" or "dr".
std::string_view to_string(Method method);

}  // namespace systole::ipvs
