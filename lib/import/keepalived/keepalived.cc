#include "lib/import/keepalived/keepalived.h"

#include <algorithm>
#include <array>
#include <cstdlib>

#include "lib/base/cib_duration.h"
#include "lib/base/strings.h"
#include "lib/import/braces.h"
#include "lib/import/keepalived/notifications.h"
#include "lib/import/keepalived/preprocessor.h"
#include "lib/import/keepalived/virtual_servers.h"
#include "lib/import/keepalived/vrrp.h"

namespace systole::importer {
namespace {

using base::cat;

/// A priority or weight of 1 outweighs the stickiness that only breaks ties.
constexpr int kScorePerPriority = 10;
constexpr int kTieStickiness = 1;
constexpr int kNoPreemptStickiness = 100000;
/// Longer than the check of an interface needs to notice the cause of an address's failure.
constexpr Duration kVrrpRetry = std::chrono::seconds(5);

constexpr auto kTopDisposals = std::to_array<Disposal>({
    {"static_ipaddress static_routes static_rules",
     "it does not move between nodes; put it into the node's network configuration"},
    {"bfd_instance", "the cluster does not speak BFD"},
    {"SSL",
     "an HTTPS check presents no client certificate; set check_verify to verify the server's"},
    {"garp_group", "the agent ip has its own announcements"},
    {"track_group linkbeat_interfaces linkbeat_use_polling instance "
     "use_pid_dir child_wait_time namespace_with_ipsets",
     "it tunes keepalived itself"},
});

/// What the file of one node says.
struct NodeSetup {
  /// The name is empty if there is one file and no --node.
  Node node{};
  VrrpSetup vrrp{};
  std::vector<Pool> pools{};
};

/// One unit as each node has it; null for a node that does not have it.
using UnitVersions = std::vector<const VrrpUnit*>;

NodeSetup read_node(Conversion& conversion, const Source& source, const Node& node) {
  const std::vector<Directive> directives =
      parse_braces(conversion, preprocess_keepalived(conversion, source, node.name), "");
  Block top(conversion, directives);
  const KeepalivedGlobals globals = read_keepalived_globals(conversion, top);
  NodeSetup setup{node, read_vrrp(conversion, top, globals)};
  Parameters common = globals.lvs_timeouts;
  const Directive* sync = setup.vrrp.sync_daemon ? &*setup.vrrp.sync_daemon : globals.sync_daemon;
  if (sync != nullptr) {
    const Parameters parameters = sync_parameters(conversion, *sync, setup.vrrp.router_ids);
    common.insert(common.end(), parameters.begin(), parameters.end());
  }
  setup.pools = read_virtual_servers(conversion, top, globals, common);
  if (sync != nullptr && setup.pools.empty()) {
    conversion.note(*sync, Outcome::kDropped, "there is no virtual server");
  }
  for (const Directive* line : top.take_all("net_namespace net_namespace_ipvs")) {
    conversion.refuse_unless_lenient(*line, "the agents cannot work in another network namespace");
  }
  for (const Directive& list : directives) {
    if (list.keyword != "static_ipaddress") continue;
    for (const Directive& line : list.children) conversion.add_own_address(line.keyword);
  }
  top.finish(kTopDisposals);
  if (node.name.empty()) setup.node.name = globals.router_id;
  if (node.addresses.empty() && !setup.vrrp.own_address.empty()) {
    setup.node.addresses = {setup.vrrp.own_address};
  }
  return setup;
}

std::vector<NodeSetup> read_nodes(Conversion& conversion, const std::vector<Source>& sources) {
  const std::vector<Node>& given = conversion.options().nodes;
  if (!given.empty() && sources.size() > 1 && given.size() != sources.size()) {
    conversion.fail_usage("give one --node for each file, or one file that all nodes share");
  }
  std::vector<NodeSetup> setups;
  std::set<std::string> names;
  for (std::size_t at = 0; at < std::max(given.size(), sources.size()) && !conversion.failed();
       ++at) {
    setups.push_back(read_node(conversion, sources[sources.size() == 1 ? 0 : at],
                               given.empty() ? Node() : given[at]));
    const Node& node = setups.back().node;
    if (given.empty() && sources.size() == 1) break;
    if (!is_node_word(node.name) || !names.insert(node.name).second) {
      conversion.fail_usage("the files have no distinct router_id; give one --node for each file");
    }
    conversion.cluster().nodes.push_back(node);
  }
  if (setups.size() == 1 && !setups[0].vrrp.units.empty()) {
    conversion.leave_work(
        "Only one node was imported, so no node is preferred. To keep the priorities, import the "
        "files of all nodes together, with one --node for each.");
  }
  return setups;
}

/// What identifies a unit on all nodes. Its name need not be the same on them.
std::string unit_key(const VrrpUnit& unit) {
  if (unit.addresses.empty()) return unit.name;
  return std::min_element(unit.addresses.begin(), unit.addresses.end(),
                          [](const auto& a, const auto& b) { return a.address < b.address; })
      ->address.text();
}

bool has_same_members(const VrrpUnit& a, const VrrpUnit& b) {
  const auto members = [](const VrrpUnit& unit) {
    std::set<Parameters> set;
    for (const FloatingAddress& item : unit.addresses)
      set.insert({{item.address.text(), item.netmask}});
    for (const RoutingEntry& item : unit.routing) set.insert(item.resource.parameters);
    return set;
  };
  return members(a) == members(b);
}

/// The lowest and the highest priority that the weights can give, without keepalived's limits.
std::pair<int, int> priority_range(const NodeUnit& version) {
  std::pair range(version.unit->priority, version.unit->priority);
  for (const WatchedTracker& watched : version.trackers) {
    (watched.tracker->weight < 0 ? range.first : range.second) += watched.tracker->weight;
  }
  return range;
}

/// Whether keepalived's limits can make two different priorities equal.
bool can_saturate(const std::vector<NodeUnit>& versions) {
  std::vector<int> below;
  std::vector<int> above;
  for (const NodeUnit& version : versions) {
    if (version.unit->priority == kOwnerPriority) continue;
    const auto [lowest, highest] = priority_range(version);
    if (lowest <= 1) below.push_back(1 - lowest);
    if (highest >= kOwnerPriority - 1) above.push_back(highest - (kOwnerPriority - 1));
  }
  const auto merges = [](const std::vector<int>& excess) {
    return excess.size() > 1 && *std::max_element(excess.begin(), excess.end()) > 0;
  };
  return merges(below) || merges(above);
}

/// Whether two nodes can have the same priority.
bool can_tie(const std::vector<NodeUnit>& versions) {
  // This bounds the work. Sums beyond it are far outside of keepalived's limits.
  constexpr int kLargestSum = 1024;
  std::set<int> taken;
  for (const NodeUnit& version : versions) {
    std::set<int> sums = {version.unit->priority};
    for (const WatchedTracker& watched : version.trackers) {
      const int weight = watched.tracker->weight;
      if (weight == 0) continue;
      for (const int sum : std::vector<int>(sums.begin(), sums.end())) {
        if (std::abs(sum + weight) <= kLargestSum) sums.insert(sum + weight);
      }
    }
    taken.merge(sums);
    if (!sums.empty()) return true;
  }
  return false;
}

/// Whether a node can have a higher priority than another, and so could take the addresses from it.
bool can_outrank(const NodeUnit& version, const std::vector<NodeUnit>& versions) {
  return std::any_of(versions.begin(), versions.end(), [&](const NodeUnit& other) {
    return &other != &version && priority_range(version).second > priority_range(other).first;
  });
}

/// The stickiness of the group. It also reports where the cluster elects differently.
int stickiness_of(Conversion& conversion, const std::vector<NodeUnit>& versions) {
  const VrrpUnit* preferred = versions.front().unit;
  for (const NodeUnit& version : versions) {
    if (version.unit->priority > preferred->priority) preferred = version.unit;
  }
  const bool is_mixed = std::any_of(versions.begin(), versions.end(), [&](const NodeUnit& version) {
    return version.unit->preempts != preferred->preempts && can_outrank(version, versions);
  });
  const bool saturates = can_saturate(versions);
  const bool ties = can_tie(versions);
  for (const NodeUnit& version : versions) {
    const auto note = [&](std::string_view reason) {
      conversion.note(version.unit->origin, Outcome::kApproximated, reason);
    };
    if (is_mixed) note("nopreempt differs between the nodes; all follow the highest priority");
    if (ties)
      note("between equal priorities, the node with the higher address does not always win");
    if (saturates) note("keepalived limits the priority to 1 to 254, but the scores have no limit");
  }
  return preferred->preempts ? kTieStickiness : kNoPreemptStickiness;
}

/// Builds one cluster from what the nodes say.
class NodeMerger {
 public:
  NodeMerger(Conversion& conversion, const std::vector<NodeSetup>& setups)
      : conversion_(conversion), setups_(setups) {}

  void merge() {
    add_directors();
    Words order;
    std::map<std::string, UnitVersions> units;
    for (std::size_t node = 0; node < setups_.size(); ++node) {
      const VrrpSetup& vrrp = setups_[node].vrrp;
      conversion_.cluster().dead_time = std::max(conversion_.cluster().dead_time, vrrp.dead_time);
      for (const VrrpUnit& unit : vrrp.units) {
        const auto [versions, is_new] = units.try_emplace(unit_key(unit), setups_.size());
        if (is_new) order.push_back(versions->first);
        if (versions->second[node] != nullptr) {
          conversion_.fail(unit.origin.place, "its first address or its name is defined twice");
        }
        versions->second[node] = &unit;
      }
    }
    for (const std::string& key : order) {
      if (!conversion_.failed()) add_group(units[key]);
    }
    for (const auto& [parameters, probe] : probes_) keep_to_nodes(probe);
  }

 private:
  /// A clone, and the nodes whose files define it.
  struct SharedClone {
    Place place{};
    std::string id{};
    std::set<std::size_t> nodes{};
    /// Of a probe: the attribute that it sets.
    std::string attribute{};
    /// Of a director: its pool.
    const Pool* pool = nullptr;
  };

  void keep_to_nodes(const SharedClone& clone) {
    if (clone.nodes.size() == setups_.size()) return;
    Location ban{.resource = clone.id, .score = kNever};
    for (const std::size_t node : clone.nodes)
      ban.conditions.push_back({"#uname", "ne", setups_[node].node.name});
    add_location(conversion_, clone.place, "nodes", ban);
  }

  void add_directors() {
    std::map<std::string, std::pair<std::size_t, Parameters>> by_service;
    for (std::size_t node = 0; node < setups_.size(); ++node) {
      for (const Pool& pool : setups_[node].pools) {
        if (conversion_.failed()) return;
        const Parameters parameters = pool_parameters(conversion_, pool);
        const auto [known, is_new] =
            by_service.try_emplace(parameters.front().second, directors_.size(), parameters);
        if (is_new || directors_[known->second.first].nodes.contains(node)) {
          directors_.push_back({.place = pool.origin.place,
                                .id = add_director(conversion_, pool),
                                .nodes = {node},
                                .pool = &pool});
          continue;
        }
        SharedClone& director = directors_[known->second.first];
        director.nodes.insert(node);
        if (known->second.second != parameters) report_difference(pool.origin, director.place);
        conversion_.note(pool.origin, Outcome::kConverted, "clone " + director.id);
        for (const RealServer& server : pool.servers)
          conversion_.note(server.origin, Outcome::kConverted, "real server");
      }
    }
    for (const SharedClone& director : directors_) keep_to_nodes(director);
  }

  void report_difference(const Directive& origin, Place first) {
    conversion_.refuse_unless_lenient(origin,
                                      cat("the nodes disagree; it differs from the definition at ",
                                          conversion_.path_of(first), ":", first.line));
  }

  void add_members(const std::vector<NodeUnit>& versions, Group& group) {
    std::map<Address, std::vector<std::pair<std::string, Parameters>>> nics;
    for (const NodeUnit& version : versions) {
      for (const FloatingAddress& address : version.unit->addresses) {
        nics[address.address].emplace_back(
            version.node, address.nic.empty() ? Parameters() : Parameters{{"nic", address.nic}});
      }
    }
    const VrrpUnit& unit = *versions.front().unit;
    for (const FloatingAddress& address : unit.addresses) {
      Primitive& resource = group.members.emplace_back(address_resource(conversion_, address));
      // Like keepalived, the address moves at once if somebody disables its interface, and that
      // interface stays disabled.
      resource.parameters.emplace_back("enable_interface", "false");
      resource.meta.emplace_back("migration-threshold", "1");
      // A link-local address can be on several interfaces of one node.
      if (versions.size() == 1 || nics[address.address].size() != versions.size()) continue;
      std::erase_if(resource.parameters, [](const auto& pair) { return pair.first == "nic"; });
      add_node_parameters(resource, nics[address.address]);
    }
    for (const RoutingEntry& entry : unit.routing) {
      group.members.push_back(entry.resource);
      group.members.back().id = conversion_.new_id(entry.origin.place, entry.resource.id);
      conversion_.note(entry.origin, Outcome::kConverted, "resource " + group.members.back().id);
    }
  }

  void report_version(const VrrpUnit& version, const VrrpUnit& first, const Group& group) {
    conversion_.note(version.origin, Outcome::kConverted, "group " + group.id);
    if (&version == &first) return;
    if (!has_same_members(version, first)) report_difference(version.origin, first.origin.place);
    std::set<Address> kept;
    for (const FloatingAddress& address : first.addresses) kept.insert(address.address);
    for (const FloatingAddress& address : version.addresses) {
      conversion_.note(address.origin,
                       kept.contains(address.address) ? Outcome::kConverted : Outcome::kDropped,
                       kept.contains(address.address) ? "in group " + group.id
                                                      : "the first node does not have it");
    }
    for (const RoutingEntry& entry : version.routing)
      conversion_.note(entry.origin, Outcome::kConverted, "in group " + group.id);
  }

  const SharedClone& probe_for(const Tracker& tracker, std::size_t node) {
    Parameters key = tracker.probe.parameters;
    key.emplace_back("interval", base::cib_duration(tracker.probe.monitor_interval));
    SharedClone& shared = probes_[key];
    shared.nodes.insert(node);
    if (shared.id.empty()) {
      Primitive probe = tracker.probe;
      shared.place = tracker.origin.place;
      shared.attribute = probe.id = conversion_.new_id(shared.place, probe.id);
      probe.parameters.emplace_back("attribute", probe.id);
      shared.id = add_clone(conversion_, shared.place, std::move(probe));
    }
    return shared;
  }

  /// Adds the clones that watch the trackers of `unit` on a node.
  NodeUnit watch(const VrrpUnit& unit, std::size_t node) {
    NodeUnit version{setups_[node].node.name, &unit};
    for (const Tracker* tracker : effective_trackers(unit.trackers)) {
      const SharedClone& probe = probe_for(*tracker, node);
      version.trackers.push_back({tracker, probe.attribute, probe.id});
    }
    for (const Tracker& tracker : unit.trackers) {
      conversion_.note(tracker.origin, Outcome::kConverted, "rule on a node attribute");
    }
    return version;
  }

  void add_rules(const std::vector<NodeUnit>& versions, const Group& group, Place place) {
    // The nodes that have each rule, by its attribute, direction and score.
    std::map<std::tuple<std::string, bool, int>, Words> rules;
    for (const NodeUnit& version : versions) {
      // Trackers with different names can share a probe.
      std::map<std::pair<std::string, bool>, int> scores;
      for (const WatchedTracker& watched : version.trackers) {
        const int weight = watched.tracker->weight;
        int& score = scores[{watched.attribute, watched.tracker->applies_on_pass}];
        score = weight == 0 || score == kNever ? kNever : score + weight * kScorePerPriority;
      }
      for (const auto& [key, score] : scores) {
        rules[{key.first, key.second, score}].push_back(version.node);
      }
    }
    for (const auto& [key, nodes] : rules) {
      const auto& [attribute, applies_on_pass, score] = key;
      // "ne" also holds while the attribute is not set, that is before the first check.
      const Condition condition = score > 0
                                      ? Condition{attribute, "eq", applies_on_pass ? "1" : "0"}
                                      : Condition{attribute, "ne", applies_on_pass ? "0" : "1"};
      for (const std::string& node : nodes) {
        Location location{.resource = group.id, .score = score, .conditions = {condition}};
        if (nodes.size() < setups_.size()) location.conditions.push_back({"#uname", "eq", node});
        add_location(conversion_, place, "tracks-" + attribute, location);
        if (nodes.size() == setups_.size()) break;
      }
    }
  }

  /// Priorities get an offset if necessary, because a node with a negative sum could not run the
  /// group. No weight lifts a node to the owner's priority.
  void add_priorities(const std::vector<NodeUnit>& versions, const Group& group, Place place) {
    int offset = 0;
    int owner = kOwnerPriority;
    for (const NodeUnit& version : versions) {
      const auto [lowest, highest] = priority_range(version);
      offset = std::max(offset, -lowest);
      if (version.unit->priority != kOwnerPriority) owner = std::max(owner, highest + 1);
    }
    for (const NodeSetup& setup : setups_) {
      const std::string& name = setup.node.name;
      const auto version = std::find_if(versions.begin(), versions.end(),
                                        [&](const NodeUnit& each) { return each.node == name; });
      int score = kNever;
      if (version != versions.end()) {
        const int priority = version->unit->priority;
        score = (offset + (priority == kOwnerPriority ? owner : priority)) * kScorePerPriority;
      }
      if (setups_.size() > 1) {
        add_location(conversion_, place, "on-" + name,
                     {.resource = group.id, .score = score, .node = name});
      } else if (priority_range(versions.front()).first < versions.front().unit->priority) {
        add_location(conversion_, place, "priority",
                     {.resource = group.id, .score = score, .conditions = {{"#uname", "defined"}}});
      }
    }
  }

  void add_dependencies(const VrrpUnit& unit, const Group& group) {
    std::set<Address> addresses;
    for (const FloatingAddress& address : unit.addresses) addresses.insert(address.address);
    for (const SharedClone& director : directors_) {
      const std::vector<VirtualService>& services = director.pool->services;
      // A firewall mark can stand for any address.
      const bool is_needed =
          std::any_of(services.begin(), services.end(), [&](const VirtualService& service) {
            return service.mark != 0 || addresses.contains(service.address);
          });
      if (is_needed && director.nodes.size() == setups_.size()) {
        add_dependency(conversion_, unit.origin.place, group.id, director.id);
      }
    }
  }

  void drop_empty(const VrrpUnit& unit) {
    conversion_.note(unit.origin, Outcome::kDropped, "it has no address, route or script");
    for (const Tracker& tracker : unit.trackers)
      conversion_.note(tracker.origin, Outcome::kDropped, "its instance is dropped");
  }

  void add_group(const UnitVersions& units) {
    const bool is_empty = std::all_of(units.begin(), units.end(), [](const VrrpUnit* unit) {
      return unit == nullptr ||
             (unit->addresses.empty() && unit->routing.empty() && unit->notifications.empty());
    });
    std::vector<NodeUnit> versions;
    for (std::size_t node = 0; node < units.size(); ++node) {
      if (units[node] == nullptr) continue;
      if (is_empty) drop_empty(*units[node]);
      if (!is_empty) versions.push_back(watch(*units[node], node));
    }
    if (is_empty) return;
    const VrrpUnit& first = *versions.front().unit;
    const Place place = first.origin.place;
    Group group{.id = conversion_.new_id(place, first.name),
                .stickiness = stickiness_of(conversion_, versions),
                .failure_timeout = kVrrpRetry};
    add_members(versions, group);
    add_notifications(conversion_, versions, group);
    for (const NodeUnit& version : versions) report_version(*version.unit, first, group);
    if (group.members.empty() || conversion_.failed()) return;
    add_priorities(versions, group, place);
    add_rules(versions, group, place);
    add_dependencies(first, group);
    // Otherwise the group would start on the node whose checks finish first.
    std::set<std::string> checks;
    for (const NodeUnit& version : versions) {
      for (const WatchedTracker& watched : version.trackers) checks.insert(watched.clone);
    }
    for (const std::string& check : checks) add_order(conversion_, place, check, group.id);
    conversion_.cluster().groups.push_back(std::move(group));
  }

  Conversion& conversion_;
  const std::vector<NodeSetup>& setups_;
  std::vector<SharedClone> directors_;
  /// By their parameters, so that all instances and nodes share a probe.
  std::map<Parameters, SharedClone> probes_;
};

}  // namespace

void convert_keepalived(Conversion& conversion, const std::vector<Source>& sources) {
  conversion.allow_ignoring();
  const std::vector<NodeSetup> setups = read_nodes(conversion, sources);
  if (!conversion.failed()) NodeMerger(conversion, setups).merge();
}

}  // namespace systole::importer
