#include "agents/native/mirror/control/tunnel_file.h"

#include <arpa/inet.h>

#include <algorithm>
#include <cctype>
#include <vector>

#include "agents/native/mirror/control/resource_syntax.h"
#include "agents/native/mirror/control/resource_text.h"
#include "lib/base/strings.h"
#include "lib/model/word_record.h"

namespace systole::mirror {
namespace {

struct TunnelHead {
  std::optional<std::int64_t> port{};
  bool is_used = false;
};

constexpr std::string_view kTunnelVersion = "systole-mirror-tunnel-1";
constexpr auto kTunnelHeadFields = std::to_array<model::WordField<TunnelHead>>({
    {.name = "port", .number = &TunnelHead::port},
    {.name = "used", .flag = &TunnelHead::is_used},
});
constexpr std::string_view kTunnelEndWord = "end";
constexpr auto kTunnelEndFields = std::to_array<model::WordField<TunnelEnd>>({
    {.name = "node", .text = &TunnelEnd::node},
    {.name = "address", .text = &TunnelEnd::address},
    {.name = "private-key", .text = &TunnelEnd::private_key},
    {.name = "public-key", .text = &TunnelEnd::public_key},
});

bool is_wireguard_key(std::string_view text) {
  constexpr std::size_t kKeyLength = 44;
  return text.size() == kKeyLength && std::ranges::all_of(text, [](unsigned char c) {
           return std::isalnum(c) != 0 || c == '+' || c == '/' || c == '=';
         });
}

bool is_valid_end(const TunnelEnd& end) {
  in6_addr ignored{};
  const int family = end.address.find(':') == std::string::npos ? AF_INET : AF_INET6;
  return !end.node.empty() && end.address.find('\0') == std::string::npos &&
         inet_pton(family, end.address.c_str(), &ignored) == 1 &&
         is_wireguard_key(end.private_key) && is_wireguard_key(end.public_key);
}

}  // namespace

std::string Tunnel::interface() const {
  return base::cat("systole", port);
}

const TunnelEnd* Tunnel::peer_of(std::string_view node) const {
  // Outside of the cluster, the node is known only by its host name.
  for (const auto matches : {base::equal_ignoring_case, is_same_host}) {
    if (matches(ends.front().node, node)) return &ends.back();
    if (matches(ends.back().node, node)) return &ends.front();
  }
  return nullptr;
}

std::string tunnel_path(std::string_view mirror) {
  return base::cat(kResourceFolder, "/", mirror, ".tunnel");
}

std::string to_text(const Tunnel& tunnel) {
  std::string text =
      base::cat(kTunnelVersion, " port=", tunnel.port, tunnel.is_used ? " used" : "");
  for (const TunnelEnd& end : tunnel.ends)
    text += "\n" + model::write_words<TunnelEnd>(kTunnelEndWord, kTunnelEndFields, end);
  return text + "\n";
}

std::optional<Tunnel> parse_tunnel(std::string_view text) {
  const std::vector<std::string_view> lines = base::split(text, "\r\n");
  if (lines.size() != 3) return std::nullopt;
  const auto head = model::read_words<TunnelHead>(kTunnelVersion, kTunnelHeadFields, lines[0]);
  if (!head) return std::nullopt;
  Tunnel tunnel{head->port.value_or(0), head->is_used};
  // The port is also the number of the routing table, and the kernel's own tables end at 255.
  if (tunnel.port <= 255 || tunnel.port > 65535) return std::nullopt;
  for (std::size_t i = 0; i < tunnel.ends.size(); ++i) {
    const auto end = model::read_words<TunnelEnd>(kTunnelEndWord, kTunnelEndFields, lines[i + 1]);
    if (!end || !is_valid_end(*end)) return std::nullopt;
    tunnel.ends.at(i) = *end;
  }
  return tunnel;
}

}  // namespace systole::mirror
