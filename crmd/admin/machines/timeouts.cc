#include "crmd/admin/machines/timeouts.h"

#include <algorithm>
#include <optional>

#include "lib/base/strings.h"
#include "lib/corosync_conf/parse.h"

namespace systole::crmd::machines {
namespace {

using namespace std::chrono_literals;

/// After a pause of both nodes, knet drops the link and needs two pings to restore it. The cluster
/// splits if the consensus timeout ends first.
constexpr base::Milliseconds kShortestConsensus = 500ms;
/// knet's timers have this resolution.
constexpr base::Milliseconds kShortestPing = 200ms;
/// The heartbeat of a quorum device is 0.8 times its timeout, and qnetd takes 1 s to 2 min.
constexpr base::Milliseconds kShortestDeviceTimeout = 2s;
constexpr base::Milliseconds kLongestDeviceTimeout = 120s;

/// Adds the section if it is missing.
ConfSection& link_section(ConfSection& totem, std::uint32_t link) {
  const std::string number = base::cat(link);
  const std::vector<ConfSection*> known = totem.sections("interface");
  const auto found = std::ranges::find_if(known, [&](const ConfSection* each) {
    const std::string_view own = each->value("linknumber");
    return (own.empty() ? each->value("ringnumber") : own) == number;
  });
  ConfSection& section = found == known.end() ? totem.append_section("interface") : **found;
  if (found == known.end()) section.set("linknumber", number);
  return section;
}

/// The link that knet uses when no other is left: the highest number of the lowest priority.
/// There is none if the links carry the packets in turns.
std::optional<std::uint32_t> last_link(ConfSection& totem, const corosync_conf::Node& node) {
  if (totem.value("link_mode") == "rr" && node.links.size() > 1) return std::nullopt;
  std::optional<std::uint32_t> last;
  std::uint32_t lowest = 0;
  for (const auto& [link, address] : node.links) {
    const std::uint32_t priority =
        base::parse_integer<std::uint32_t>(link_section(totem, link).value("knet_link_priority"))
            .value_or(1);
    if (last && priority > lowest) continue;
    last = link;
    lowest = priority;
  }
  return last;
}

void write_links(ConfSection& totem, const corosync_conf::Node& node, const Timeouts& timeouts) {
  const std::optional<std::uint32_t> last = last_link(totem, node);
  for (const auto& [link, address] : node.links) {
    const base::Milliseconds timeout =
        link == last ? timeouts.last_ping_timeout : timeouts.ping_timeout;
    ConfSection& section = link_section(totem, link);
    section.set("knet_ping_interval", base::cat(timeouts.ping_interval.count()));
    section.set("knet_ping_timeout", base::cat(timeout.count()));
  }
}

std::chrono::seconds watchdog_for(base::Milliseconds tolerance,
                                  std::optional<base::Milliseconds> device_sync) {
  // sbd gets no sign of quorum while Corosync forms a membership or waits for the device's vote.
  const base::Milliseconds blind = device_sync ? std::max(*device_sync + 3s, tolerance) : tolerance;
  return std::max(std::chrono::ceil<std::chrono::seconds>(blind) + 2s, 5s);
}

/// The consensus must leave time to repeat a join message, and for knet to restore a link.
base::Milliseconds least_consensus(ConfSection& totem, base::Milliseconds ping_interval) {
  const auto number = [](const ConfSection& section, std::string_view key) {
    return base::parse_integer<std::uint32_t>(section.value(key)).value_or(0);
  };
  base::Milliseconds least = 2 * base::Milliseconds(number(totem, "join"));
  for (const ConfSection* link : totem.sections("interface")) {
    least = std::max(least, number(*link, "knet_pong_count") * ping_interval + kShortestPing / 2);
  }
  return least;
}

base::Result<void> set_totem_timeouts(ConfSection& totem, const corosync_conf::Settings& cluster,
                                      base::Milliseconds tolerance) {
  Timeouts timeouts = derive_timeouts(tolerance, cluster);
  const base::Milliseconds least = least_consensus(totem, timeouts.ping_interval);
  if (least > timeouts.consensus) {
    // The token must still outlast knet's timeout for a link that has a spare.
    if (5 * least > 3 * tolerance) {
      return {base::Errc::kInvalidArgument,
              base::cat("join or knet_pong_count in corosync.conf needs a consensus of ",
                        least.count(), " ms; lower that setting, or choose a longer tolerance")};
    }
    timeouts.consensus = least;
    timeouts.token = tolerance - least;
  }
  totem.set("token", base::cat(timeouts.token.count()));
  totem.set("token_coefficient", "0");
  totem.set("consensus", base::cat(timeouts.consensus.count()));
  if (cluster.transport == "knet") write_links(totem, cluster.nodes.front(), timeouts);
  return {};
}

}  // namespace

Timeouts derive_timeouts(base::Milliseconds tolerance, const corosync_conf::Settings& cluster) {
  Timeouts timeouts{};
  // corosync.conf(5): with more than two nodes, the consensus must be 1.2 times the token.
  const base::Milliseconds consensus_of_two = std::max(tolerance / 3, kShortestConsensus);
  timeouts.token = cluster.nodes.size() <= 2 ? tolerance - consensus_of_two : tolerance * 5 / 11;
  timeouts.consensus = tolerance - timeouts.token;
  // A link that knet has given up needs two more pings before it carries the token again. By
  // default that takes half a token timeout, so a pause of half the tolerance would be fatal.
  timeouts.ping_interval = std::max(timeouts.token / 15, kShortestPing);
  timeouts.ping_timeout = std::max(timeouts.token / 2, 2 * kShortestPing);
  // Even so, the link would be back too late after a silence of four fifths of the tolerance. The
  // last link must therefore outlast that silence, and the gaps between the pings around it.
  timeouts.last_ping_timeout =
      std::max(tolerance, tolerance * 4 / 5 + 2 * timeouts.ping_interval + kShortestPing);
  timeouts.device = std::clamp(tolerance, kShortestDeviceTimeout, kLongestDeviceTimeout);
  timeouts.device_sync = 3 * timeouts.device;
  timeouts.watchdog =
      watchdog_for(tolerance, cluster.device ? std::optional(timeouts.device_sync) : std::nullopt);
  timeouts.reset = 2 * timeouts.watchdog;
  return timeouts;
}

base::Milliseconds tolerance_of(const corosync_conf::Settings& cluster) {
  return std::max(cluster.token + cluster.consensus, kLeastTolerance);
}

std::chrono::seconds watchdog_needed(const corosync_conf::Settings& cluster) {
  return watchdog_for(tolerance_of(cluster),
                      cluster.device ? std::optional(cluster.device->sync_timeout) : std::nullopt);
}

bool has_short_consensus(const corosync_conf::Settings& cluster) {
  if (cluster.nodes.size() > 2) return cluster.consensus <= cluster.token;
  return cluster.nodes.size() == 2 && cluster.transport == "knet" &&
         cluster.consensus < std::min(kShortestConsensus, cluster.token);
}

base::Result<void> set_timeouts(ConfSection& conf, base::Milliseconds tolerance) {
  const auto cluster = corosync_conf::parse(conf.text());
  if (!cluster) return cluster.error();
  if (auto set = set_totem_timeouts(conf.section("totem"), *cluster, tolerance); !set) return set;
  if (cluster->device) {
    const Timeouts timeouts = derive_timeouts(tolerance, *cluster);
    ConfSection& device = conf.section("quorum").section("device");
    device.set("timeout", base::cat(timeouts.device.count()));
    device.set("sync_timeout", base::cat(timeouts.device_sync.count()));
  }
  return {};
}

base::Result<void> set_link_timeouts(ConfSection& conf, const corosync_conf::Settings& running) {
  const auto cluster = corosync_conf::parse(conf.text());
  if (!cluster) return cluster.error();
  Timeouts timeouts = derive_timeouts(tolerance_of(running), *cluster);
  timeouts.ping_timeout =
      std::min(timeouts.ping_timeout, std::max(running.token / 2, 2 * kShortestPing));
  write_links(conf.section("totem"), cluster->nodes.front(), timeouts);
  return {};
}

base::Result<void> adapt_to_nodelist(ConfSection& conf, const corosync_conf::Settings& before) {
  const auto cluster = corosync_conf::parse(conf.text());
  if (!cluster) return cluster.error();
  const std::vector<corosync_conf::Node>& nodes = cluster->nodes;
  const bool two_node = nodes.size() == 2 && nodes[0].votes == nodes[1].votes && !cluster->device &&
                        !cluster->auto_tie_breaker;
  // A running Corosync keeps the old value of a key that has disappeared.
  if (two_node != cluster->two_node) conf.section("quorum").set("two_node", two_node ? "1" : "0");
  if (nodes.size() <= before.nodes.size() || !has_short_consensus(*cluster)) return {};
  return set_totem_timeouts(conf.section("totem"), *cluster, tolerance_of(before));
}

}  // namespace systole::crmd::machines
