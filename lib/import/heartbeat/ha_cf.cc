#include "lib/import/heartbeat/ha_cf.h"

#include <algorithm>
#include <array>

#include "lib/base/cib_duration.h"
#include "lib/base/strings.h"
#include "lib/import/block.h"
#include "lib/import/heartbeat/fence_devices.h"
#include "lib/import/resources.h"

namespace systole::importer {
namespace {

using base::cat;

/// One more reachable ping node outweighs the preferred node and the stickiness together.
constexpr int kScorePerPingNode = 1000;
constexpr std::size_t kMostHeartbeatNodes = 32;
/// Heartbeat's default for deadtime, which is in turn the default for deadping.
constexpr Duration kDefaultDeadTime = std::chrono::seconds(30);
constexpr Duration kPingInterval = std::chrono::seconds(10);
/// How long three pings, a second apart and with a timeout of 2 s, take for a dead host.
constexpr Duration kTimePerDeadHost = std::chrono::seconds(4);

constexpr auto kHaCfDisposals = std::to_array<Disposal>({
    {"bcast mcast mcast6 ucast ucast6 udp",
     "Corosync sends unicast to the addresses in its node list; give them with --node",
     Outcome::kApproximated},
    {"udpport", "Corosync uses UDP port 5405"},
    {"serial baud hopfudge", "Corosync cannot use a serial line; give it a second network link"},
    {"keepalive warntime", "Corosync derives its intervals from the token timeout"},
    {"initdead", "a node does not start alone after a time; it waits for quorum"},
    {"watchdog",
     "the cluster uses a watchdog through SBD; see the manual's page on watchdog fencing"},
    {"hbaping", "the cluster cannot ping Fibre Channel devices"},
    {"apiauth env", "there are no Heartbeat clients"},
    {"autojoin", "the nodes are listed in corosync.conf"},
    {"quorum_server cluster", "configure a quorum device in corosync.conf instead"},
    {"debug debugfile logfile logfacility use_logd conn_logd_time syslogmsgfmt log_badpack "
     "coredumps",
     "the cluster has its own log settings"},
    {"compression compression_threshold traditional_compression msgfmt memreserve rtprio realtime "
     "uuidfrom hbgenmethod use_apphbd normalpoll max_rexmit_delay crm_daemon_dir "
     "crmd_spawns_pengine pacemaker_daemon_dir",
     "it tunes Heartbeat itself"},
});

std::vector<Directive> parse_ha_cf(Conversion& conversion, const Source& source) {
  std::vector<Directive> directives;
  for (const Line& line : conversion.lines_of(source)) {
    const std::string text = line.text.substr(0, line.text.find('#'));
    conversion.require_text(line.place, text);
    const Words words = split_at_spaces(text);
    if (words.empty()) continue;
    directives.push_back({line.place, base::to_lower(words[0]), {words.begin() + 1, words.end()}});
  }
  return directives;
}

/// Seconds, or milliseconds with the suffix ms.
std::optional<Duration> heartbeat_time(Conversion& conversion, const Directive* directive) {
  if (directive == nullptr) return std::nullopt;
  const std::string text = base::to_lower(base::join(directive->values, ""));
  const bool is_short = text.ends_with("ms");
  const auto time = parse_seconds(text.substr(0, text.size() - (is_short ? 2 : 0)));
  if (time && *time <= std::chrono::hours(is_short ? 24000 : 24))
    return *time / (is_short ? 1000 : 1);
  conversion.expected(*directive, "seconds, or milliseconds with the suffix ms");
  return std::nullopt;
}

void read_heartbeat_nodes(Conversion& conversion, Block& block, Place file) {
  std::vector<Node>& nodes = conversion.cluster().nodes;
  const auto find = [&](std::string_view name) {
    return std::find_if(nodes.begin(), nodes.end(), [&](const Node& node) {
      return base::equal_ignoring_case(node.name, name);
    });
  };
  for (const Directive* line : block.take_all("node")) {
    conversion.note(*line, Outcome::kConverted, "node in corosync.conf");
    if (line->values.empty()) conversion.expected(*line, "a host name");
    for (const std::string& name : line->values) {
      if (!is_node_word(name)) conversion.expected(*line, "a host name");
      if (find(name) == nodes.end()) nodes.push_back({base::to_lower(name)});
      if (nodes.size() > kMostHeartbeatNodes) return conversion.expected(*line, "at most 32 nodes");
    }
  }
  if (nodes.empty()) nodes = conversion.options().nodes;
  if (nodes.empty()) conversion.fail(file, "expected a line 'node NAME', or the option --node");
  for (const Node& given : conversion.options().nodes) {
    if (const auto node = find(given.name); node != nodes.end()) {
      *node = given;
    } else {
      conversion.fail_usage(cat("--node names ", excerpt(given.name), ", which is not in ha.cf"));
    }
  }
}

bool read_failback(Conversion& conversion, Block& block) {
  const std::optional<bool> stays = block.flag("nice_failback", "stickiness of the groups");
  const Directive* line = block.take("auto_failback", "stickiness of the groups");
  if (line == nullptr) return !stays.value_or(false);
  if (base::equal_ignoring_case(line->value(), "legacy")) return true;
  const std::optional<bool> value = base::parse_bool(line->value());
  if (!value) conversion.expected(*line, "on, off or legacy");
  return value.value_or(true);
}

/// Reports the programs that Heartbeat keeps running. Returns whether ipfail is one of them.
bool read_respawns(Conversion& conversion, Block& block) {
  bool has_ipfail = false;
  for (const Directive* line : block.take_all("respawn failfast")) {
    const std::string_view program = line->value(1).substr(folder_of(line->value(1)).size());
    if (program.empty()) conversion.expected(*line, "a user and a program");
    if (program == "ipfail") {
      has_ipfail = true;
      conversion.note(*line, Outcome::kConverted,
                      "rules that prefer the node with more ping nodes");
    } else {
      conversion.note(*line, Outcome::kDropped,
                      program == "dopd" ? "use DRBD's handler crm-fence-peer.9.sh instead of dopd"
                                        : "run the program as a systemd service");
    }
  }
  return has_ipfail;
}

/// Adds a clone that counts the reachable `hosts` in a node attribute, and returns the attribute.
std::string add_ping_clone(Conversion& conversion, Place place, std::string_view name,
                           const Words& hosts, Duration dead_ping) {
  const Duration check_time = kTimePerDeadHost * static_cast<int>(hosts.size());
  // The nodes do not check in step, so one can see a loss or a return a whole round before the
  // other. A shorter delay would move the groups although neither node is better off.
  const Duration dampen = dead_ping + kPingInterval + check_time;
  std::string id = conversion.new_id(place, name);
  add_clone(conversion, place,
            {.id = id,
             .agent = "ocf:pacemaker:ping",
             .parameters = {{"name", id},
                            {"host_list", base::join(hosts, " ")},
                            {"multiplier", cat(kScorePerPingNode)},
                            {"attempts", "3"},
                            {"timeout", "2"},
                            {"dampen", base::cib_duration(dampen)}},
             .monitor_interval = kPingInterval,
             .timeout = std::chrono::seconds(60) + check_time});
  return id;
}

std::vector<Location> read_ping_nodes(Conversion& conversion, Block& block, bool has_ipfail) {
  const Directive* dead_ping = block.take("deadping", "parameter dampen");
  const Duration tolerance =
      heartbeat_time(conversion, dead_ping)
          .value_or(conversion.cluster().dead_time.value_or(kDefaultDeadTime));
  const std::vector<const Directive*> lines = block.take_all("ping ping6 ping_group");
  std::vector<Location> rules;
  Words single;
  for (const Directive* line : lines) {
    const bool is_group = line->keyword == "ping_group";
    Words hosts = line->values;
    if (is_group && !hosts.empty()) hosts.erase(hosts.begin());
    if (hosts.empty()) conversion.expected(*line, "the addresses to ping");
    for (const std::string& host : hosts) {
      // The agent puts the list into a shell command.
      if (!is_node_word(host) || host.front() == '-') conversion.expected(*line, "an address");
    }
    conversion.note(*line, Outcome::kConverted,
                    has_ipfail ? "clone of ocf:pacemaker:ping"
                               : "clone of ocf:pacemaker:ping; without ipfail it moves nothing");
    if (is_group) {
      const std::string attribute =
          add_ping_clone(conversion, line->place, cat("ping-", line->value()), hosts, tolerance);
      rules.push_back({.score = kScorePerPingNode,
                       .conditions = {{attribute, "defined"}, {attribute, "ne", "0"}}});
    } else {
      single.insert(single.end(), hosts.begin(), hosts.end());
    }
  }
  if (!single.empty()) {
    const std::string attribute =
        add_ping_clone(conversion, lines[0]->place, "ping", single, tolerance);
    rules.push_back({.conditions = {{attribute, "defined"}}, .score_attribute = attribute});
  }
  return has_ipfail ? rules : std::vector<Location>();
}

}  // namespace

HeartbeatPolicy read_ha_cf(Conversion& conversion, const Source& source) {
  const std::vector<Directive> directives = parse_ha_cf(conversion, source);
  Block block(conversion, directives);
  const Directive* manager = block.take("crm pacemaker", "Heartbeat manages the resources itself");
  if (manager != nullptr && base::parse_bool(manager->value()).value_or(true)) {
    conversion.fail(manager->place,
                    "this cluster runs Pacemaker and ignores haresources; use its cib.xml instead");
  }
  read_heartbeat_nodes(conversion, block, conversion.whole_file(source));
  const Directive* dead_time = block.take("deadtime", "token timeout in corosync.conf");
  conversion.cluster().dead_time = heartbeat_time(conversion, dead_time).value_or(kDefaultDeadTime);
  for (const Directive& line : directives) {
    if (is_one_of(line.keyword, "ucast ucast6")) conversion.add_own_address(line.value(1));
  }
  for (const Directive* line : block.take_all("stonith stonith_host")) {
    if (!conversion.failed()) add_fence_device(conversion, *line);
  }
  HeartbeatPolicy policy{.fails_back = read_failback(conversion, block)};
  policy.ping_rules = read_ping_nodes(conversion, block, read_respawns(conversion, block));
  block.finish(kHaCfDisposals);
  return policy;
}

std::string heartbeat_node(Conversion& conversion, const Directive& directive,
                           std::string_view name) {
  for (const Node& node : conversion.cluster().nodes) {
    if (base::equal_ignoring_case(node.name, name)) return node.name;
  }
  conversion.fail(directive.place, "expected the name of a node in ha.cf");
  return {};
}

}  // namespace systole::importer
