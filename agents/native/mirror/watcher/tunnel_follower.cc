#include "agents/native/mirror/watcher/tunnel_follower.h"

#include <linux/rtnetlink.h>
#include <net/if.h>
#include <netinet/in.h>

#include <utility>

#include "agents/native/mirror/control/drbd_tools.h"
#include "agents/native/mirror/control/settings.h"
#include "agents/native/mirror/control/tunnel_file.h"
#include "lib/base/log.h"
#include "lib/netlink/ip_address.h"
#include "lib/netlink/socket.h"
#include "lib/process/file.h"

namespace systole::mirror {
namespace {

constexpr Milliseconds kBetweenTunnelLooks{900};
/// This leaves a handshake the time to finish on a busy machine.
constexpr Seconds kAfterTunnelCommand{2};
constexpr Seconds kTunnelCommandTimeout{120};

/// Whether the kernel sends DRBD's packets for this peer into the tunnel, on a connection that
/// either node has opened.
bool is_routed_into(const Tunnel& tunnel, const TunnelEnd& peer) {
  const auto address = netlink::IpAddress::parse(peer.address);
  auto socket = netlink::Socket::open(netlink::Protocol::kRoute);
  if (!address || !socket) return false;
  const unsigned interface = if_nametoindex(tunnel.interface().c_str());
  for (const auto side : {RTA_DPORT, RTA_SPORT}) {
    rtmsg header{};
    header.rtm_family = address->family();
    header.rtm_dst_len = static_cast<unsigned char>(address->bits());
    netlink::Request request(RTM_GETROUTE, 0, header);
    request.put_bytes(RTA_DST, address->bytes());
    request.put<std::uint8_t>(RTA_IP_PROTO, IPPROTO_TCP);
    request.put<std::uint16_t>(side, htons(static_cast<std::uint16_t>(tunnel.port)));
    const auto replies = socket->query(request);
    if (!replies || replies->empty() ||
        replies->front().attributes(sizeof header).get<unsigned>(RTA_OIF) != interface)
      return false;
  }
  return true;
}

}  // namespace

TunnelFollower::TunnelFollower(daemon::EventLoop& loop, std::string mirror, std::string node)
    : mirror_(std::move(mirror)), node_(std::move(node)), runner_(loop) {}

void TunnelFollower::follow(const Observation& seen) {
  waiting_.track(seen.drbd.link == Link::kConnecting && seen.cluster.peer.has_value(), seen.now);
  if (seen.now < next_look_ || runner_.running() > 0) return;
  next_look_ = seen.now + kBetweenTunnelLooks;
  // This is the copy in /run, because a read from a stalled system disk would stop the watcher.
  const auto tunnel = parse_tunnel(process::read_file(run_path(mirror_, "tunnel")).value_or(""));
  const TunnelEnd* peer = tunnel ? tunnel->peer_of(node_) : nullptr;
  if (!tunnel || !tunnel->is_used || peer == nullptr) return;
  const bool is_routed = is_routed_into(*tunnel, *peer);
  if (is_routed && waiting_.elapsed() == Milliseconds()) return;
  next_look_ = seen.now + kAfterTunnelCommand;
  run(is_routed ? "renew" : "apply");
}

void TunnelFollower::run(const std::string& verb) {
  const auto note = [this](const std::string& error) {
    if (std::exchange(last_error_, error) != error && !error.empty())
      base::log(base::LogLevel::kError, mirror_, ": cannot restore the tunnel: ", error);
  };
  const process::Command command =
      tool_command({std::string(kProgramPath), "tunnel", verb, mirror_});
  const auto started = runner_.start(command, {.timeout = kTunnelCommandTimeout},
                                     [command, note](const process::Outcome& outcome) {
                                       const auto output = output_of(command, outcome);
                                       note(output ? "" : output.error().message);
                                     });
  if (!started) note(started.error().message);
}

}  // namespace systole::mirror
