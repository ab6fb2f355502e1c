#include "agents/native/mirror/watcher/tuning_run.h"

#include <unistd.h>

#include "agents/native/mirror/control/drbd_tools.h"
#include "agents/native/mirror/control/resource_text.h"
#include "agents/native/mirror/disk/block_devices.h"
#include "agents/native/mirror/disk/discards.h"
#include "agents/native/mirror/watcher/storage_probe.h"
#include "lib/base/strings.h"
#include "lib/corosync_conf/source.h"
#include "lib/netlink/links.h"
#include "lib/netlink/routes.h"
#include "lib/process/file.h"

namespace systole::mirror {
namespace {

constexpr Seconds kSetupTimeout{60};

std::optional<netlink::Link> card_towards(netlink::Socket& socket, std::string_view address) {
  const auto parsed = netlink::IpAddress::parse(address);
  const auto route = parsed ? netlink::selected_route(socket, *parsed) : std::nullopt;
  if (!route || route->hops.empty()) return std::nullopt;
  const auto link = netlink::find_link(socket, route->hops.front().link);
  return link ? std::optional(*link) : std::nullopt;
}

/// The peer's address on the link that Corosync prefers.
std::string corosync_address(const std::string& peer) {
  const auto settings = corosync_conf::read_file(corosync_conf::kDefaultPath);
  if (!settings) return "";
  for (const corosync_conf::Node& node : settings->nodes) {
    if (base::equal_ignoring_case(node.name, peer) && !node.links.empty())
      return node.links.begin()->second;
  }
  return "";
}

void describe_link(const std::string& peer, std::string_view address, Hardware& hardware) {
  auto socket = netlink::Socket::open(netlink::Protocol::kRoute);
  if (!socket) return;
  const std::optional<netlink::Link> corosync = card_towards(*socket, corosync_address(peer));
  // Only DRBD's port leads into a mirror's tunnel, so this is the card below it.
  const std::optional<netlink::Link> card = card_towards(*socket, address);
  if (!card) return;
  // Two VLANs share the card below them.
  const auto base_of = [](const netlink::Link& link) {
    return link.kind == "vlan" ? link.parent : link.index;
  };
  hardware.is_link_shared = !corosync || base_of(*corosync) == base_of(*card);
  const auto text = process::read_file("/sys/class/net/" + card->name + "/speed");
  const auto mbit = base::parse_integer<int>(base::trim(text.value_or("")));
  if (mbit > 0) hardware.link_mbit = mbit;
}

}  // namespace

TuningResult tune_device(const std::string& mirror, std::int64_t minor, const std::string& peer) {
  const auto configuration = process::read_file(resource_path(mirror));
  const auto shown = configuration
                         ? run_tool({"drbdsetup", "show", mirror, "--show-defaults"}, kSetupTimeout)
                         : configuration.error();
  if (!shown) return {.error = shown.error().message};
  const std::string disk = backing_disk(minor);
  TuningResult result{
      .hardware = {.memory_kib = sysconf(_SC_PHYS_PAGES) * (sysconf(_SC_PAGESIZE) / 1024),
                   .discards = read_discards(mirror, disk),
                   .largest_discard = largest_discard(disk)},
      .has_own_rates = has_own_rates(*configuration),
      .mount_point = find_drbd_mount(minor).value_or(mounts::Mount()).target};
  describe_link(peer, shown_peer_address(*shown), result.hardware);
  for (const auto& command : tuning_commands(result.hardware, *configuration, *shown)) {
    if (const auto done = run_tool(command, kSetupTimeout); !done) {
      result.error = done.error().message;
      break;
    }
    result.commands += base::cat(result.commands.empty() ? "" : "; ", base::join(command, " "));
  }
  return result;
}

}  // namespace systole::mirror
