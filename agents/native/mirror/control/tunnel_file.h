#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

/// The WireGuard tunnel of a mirror. DRBD keeps the nodes' own addresses, and a routing rule leads
/// its TCP port into the tunnel, so the encryption begins without a reconnection.
namespace systole::mirror {

struct TunnelEnd {
  std::string node{};
  std::string address{};
  std::string private_key{};  ///< both keys are in WireGuard's base64
  std::string public_key{};

  bool operator==(const TunnelEnd&) const = default;
};

/// The content of tunnel_path(). Both nodes have all of it, so either can give it to a new node.
struct Tunnel {
  std::int64_t port = 0;  ///< DRBD's TCP port. WireGuard uses the same number for UDP.
  /// Without this, the node receives through the tunnel, but still sends in clear text.
  bool is_used = false;
  std::array<TunnelEnd, 2> ends{};

  bool operator==(const Tunnel&) const = default;

  std::string interface() const;
  /// Null if the node is none of the ends.
  const TunnelEnd* peer_of(std::string_view node) const;
};

/// It lies beside the resource file, so that a backup and `cluster add` copy it.
std::string tunnel_path(std::string_view mirror);

std::string to_text(const Tunnel& tunnel);
/// Nothing for a damaged file or another version. The keys and addresses of a result are safe as
/// words of a command or of WireGuard's configuration.
std::optional<Tunnel> parse_tunnel(std::string_view text);

}  // namespace systole::mirror
