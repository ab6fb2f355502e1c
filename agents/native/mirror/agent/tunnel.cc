#include "agents/native/mirror/agent/tunnel.h"

#include <net/if.h>
#include <unistd.h>

#include <cstdio>
#include <ctime>
#include <filesystem>
#include <thread>
#include <vector>

#include "agents/native/common/small_file.h"
#include "agents/native/mirror/control/drbd_tools.h"
#include "agents/native/mirror/control/drbdadm.h"
#include "agents/native/mirror/control/run_lock.h"
#include "agents/native/mirror/control/settings.h"
#include "agents/native/mirror/control/tunnel_file.h"
#include "agents/native/mirror/disk/memory.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::mirror {
namespace {

constexpr std::chrono::seconds kTunnelToolTimeout{30};
/// WireGuard renews a session that is in use after 120 s.
constexpr std::int64_t kRecentHandshakeSeconds = 125;

bool is_ipv6_end(const TunnelEnd& end) {
  return end.address.find(':') != std::string::npos;
}

base::Result<void> run_tunnel_tool(std::vector<std::string> argv) {
  const auto output = run_tool(std::move(argv), kTunnelToolTimeout);
  return output ? base::Result<void>() : output.error();
}

/// One node's end of a tunnel. The number of its routing table is the port.
class TunnelDevice {
 public:
  /// REQUIRES: `node` is one of the ends.
  TunnelDevice(const Tunnel& tunnel, const std::string& node)
      : tunnel_(tunnel),
        peer_(*tunnel.peer_of(node)),
        own_(*tunnel.peer_of(peer_.node)),
        name_(tunnel.interface()),
        port_(base::cat(tunnel.port)) {}

  /// The rules come first, so that DRBD cannot connect if the interface fails.
  base::Result<void> raise() const {
    if (!tunnel_.is_used) {
      remove_rules();
    } else if (const base::Result<void> added = add_rules(); !added) {
      return {base::Errc::kUnsafe, added.error().message};
    }
    base::Result<void> done = exists() ? configure("syncconf") : create();
    if (done) done = ip({"link", "set", name_, "up"});
    if (!done) return done;
    // While only one node uses the tunnel, the answers take another way than the requests.
    static_cast<void>(native::write_sysctl(base::cat("net/ipv4/conf/", name_, "/rp_filter"), "2"));
    return ip({"route", "replace", "default", "dev", name_, "table", port_});
  }

  base::Result<void> lower() const {
    remove_rules();
    static_cast<void>(ip({"route", "flush", "table", port_}));
    return exists() ? ip({"link", "delete", name_}) : base::Result<void>();
  }

  bool has_recent_handshake() const {
    const std::string shown =
        run_tool({"wg", "show", name_, "latest-handshakes"}, kTunnelToolTimeout).value_or("");
    const std::vector<std::string_view> words = base::split(shown, " \t\n");
    const auto time = base::parse_integer<std::int64_t>(words.empty() ? "" : words.back());
    return time && std::time(nullptr) - *time < kRecentHandshakeSeconds;
  }

  /// By itself, WireGuard tries only every 5 s. Unlike syncconf, setconf replaces the peer.
  base::Result<void> begin_handshake() const { return configure("setconf"); }

 private:
  bool exists() const { return if_nametoindex(name_.c_str()) != 0; }

  base::Result<void> ip(std::vector<std::string> words) const {
    words.insert(words.begin(), {"ip", is_ipv6_end(peer_) ? "-6" : "-4"});
    return run_tunnel_tool(std::move(words));
  }

  /// The rules for an earlier address stay, because DRBD may still be connected to it.
  base::Result<void> add_rules() const {
    // Without this route, a lookup would go on to the main table while the interface is missing.
    base::Result<void> done =
        ip({"route", "replace", "unreachable", "default", "metric", "4096", "table", port_});
    for (const char* side : {"dport", "sport"}) {
      // systemd-networkd deletes foreign rules, except for those of the protocol "kernel".
      const base::Result<void> added =
          ip({"rule", "add", "priority", "7", "to", peer_.address, "ipproto", "6", side, port_,
              "table", port_, "protocol", "kernel"});
      if (!added && added.error().message.find("File exists") == std::string::npos) done = added;
    }
    return done;
  }

  void remove_rules() const {
    while (ip({"rule", "delete", "table", port_})) {
    }
  }

  /// wg-quick takes the name of the interface from that of the file.
  base::Result<void> run_with_file(std::vector<std::string> argv, std::string_view more) const {
    const std::string folder = run_path(name_, "wireguard");
    const std::string path = base::cat(folder, "/", name_, ".conf");
    // The keepalive makes WireGuard begin its handshake at once.
    const std::string text = base::cat(
        "[Interface]\nPrivateKey = ", own_.private_key, "\nListenPort = ", port_, "\n", more,
        "[Peer]\nPublicKey = ", peer_.public_key,
        "\nEndpoint = ", is_ipv6_end(peer_) ? base::cat("[", peer_.address, "]") : peer_.address,
        ":", port_, "\nAllowedIPs = 0.0.0.0/0, ::/0\nPersistentKeepalive = 25\n");
    std::error_code ignored;
    std::filesystem::create_directory(folder, ignored);
    base::Result<void> done = process::replace_file(path, text, {.mode = 0600});
    argv.push_back(path);
    if (done) done = run_tunnel_tool(std::move(argv));
    std::filesystem::remove_all(folder, ignored);
    return done;
  }

  base::Result<void> configure(const std::string& verb) const {
    return run_with_file({"wg", verb, name_}, "");
  }

  /// Even the loose rp_filter drops what arrives on an interface without any address.
  base::Result<void> create() const {
    return run_with_file({"wg-quick", "up"}, "Table = off\nAddress = 127.77.89.1/32\n");
  }

  Tunnel tunnel_;
  TunnelEnd peer_;
  TunnelEnd own_;
  std::string name_;
  std::string port_;
};

/// Nothing if there is no such file.
base::Result<std::optional<Tunnel>> read_tunnel_file(const std::string& path,
                                                     const std::string& node) {
  const auto text = process::read_file(path);
  if (!text && text.error().code == base::Errc::kNoSuchFile) return std::optional<Tunnel>();
  const std::optional<Tunnel> tunnel = parse_tunnel(text.value_or(""));
  if (tunnel && tunnel->peer_of(node) != nullptr) return tunnel;
  return {base::Errc::kUnsafe,
          base::cat(path, " is damaged, from a later release, or not meant for ", node,
                    "; copy it from the other node")};
}

base::Result<void> renew_tunnel(const std::string& mirror, bool waits) {
  constexpr int kAttempts = 5;
  constexpr int kLooksPerAttempt = 20;
  constexpr std::chrono::milliseconds kBetweenLooks{200};
  const std::string node = own_node(mirror);
  const auto read = read_tunnel_file(tunnel_path(mirror), node);
  if (!read) return read.error();
  const std::optional<Tunnel>& tunnel = *read;
  if (!tunnel) return {};
  const TunnelDevice device(*tunnel, node);
  for (int look = 0; look < kAttempts * kLooksPerAttempt; ++look) {
    if (device.has_recent_handshake()) return {};
    if (look % kLooksPerAttempt == 0) {
      const auto lock = lock_run_file(mirror, "tunnel-lock");
      base::Result<void> begun = lock ? device.begin_handshake() : lock.error();
      if (!begun || !waits) return begun;
    }
    std::this_thread::sleep_for(kBetweenLooks);
  }
  return {base::Errc::kUnreachable,
          base::cat("WireGuard gets no answer from its peer. Open UDP port ", tunnel->port,
                    " in both firewalls")};
}

}  // namespace

base::Result<void> apply_tunnel(const std::string& mirror) {
  // This copy of the file tells what to remove after the file has been deleted.
  const std::string applied_path = run_path(mirror, "tunnel");
  if (access(tunnel_path(mirror).c_str(), F_OK) != 0 && access(applied_path.c_str(), F_OK) != 0)
    return {};
  const auto lock = lock_run_file(mirror, "tunnel-lock");
  if (!lock) return {base::Errc::kUnsafe, lock.error().message};
  const std::string node = own_node(mirror);
  const auto read = read_tunnel_file(tunnel_path(mirror), node);
  if (!read) return read.error();
  const std::optional<Tunnel>& wanted = *read;
  const std::optional<Tunnel> applied = read_tunnel_file(applied_path, node).value_or({});
  base::Result<void> done;
  if (applied && (!wanted || wanted->port != applied->port))
    done = TunnelDevice(*applied, node).lower();
  if (!wanted) return done ? native::remove_file(applied_path) : done;
  // A full /run must not keep the rules from being added.
  static_cast<void>(process::replace_file(applied_path, to_text(*wanted), {.mode = 0600}));
  return TunnelDevice(*wanted, node).raise();
}

base::Result<void> apply_missing_tunnel(const std::string& mirror) {
  const bool is_applied = access(run_path(mirror, "tunnel").c_str(), F_OK) == 0;
  return is_applied ? base::Result<void>() : apply_tunnel(mirror);
}

int run_tunnel_command_for_all() {
  int status = 0;
  for (const std::string& mirror : list_resources()) status |= run_tunnel_command("apply", mirror);
  return status;
}

int run_tunnel_command(const std::string& verb, const std::string& mirror) {
  base::Result<void> done = {base::Errc::kUsage, "say 'tunnel apply|renew|await MIRROR'"};
  if (is_mirror_name(mirror) && verb == "apply") done = apply_tunnel(mirror);
  if (is_mirror_name(mirror) && (verb == "renew" || verb == "await"))
    done = renew_tunnel(mirror, verb == "await");
  if (done) return 0;
  std::fprintf(stderr, "%s\n", done.error().message.c_str());
  return 1;
}

}  // namespace systole::mirror
