#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "lib/import/import.h"
#include "lib/import/words.h"

/// The cluster that a conversion builds, as plain values, and its two files.
namespace systole::importer {

/// Names and values in the order in which they are written.
using Parameters = std::vector<std::pair<std::string, std::string>>;

/// The score -INFINITY.
inline constexpr int kNever = -1000000;

/// Failure timeouts. They bring an instance or a group back to a node sooner than the failure
/// policy would. A group that returns to its preferred node is interrupted by each attempt while
/// the fault lasts, so it gets the long one.
inline constexpr Duration kQuickRetry = std::chrono::seconds(15);
inline constexpr Duration kSlowRetry = std::chrono::minutes(5);

struct Primitive {
  std::string id{};
  /// CLASS:PROVIDER:TYPE or CLASS:TYPE.
  std::string agent{};
  Parameters parameters{};
  Parameters meta{};
  Duration monitor_interval{10000};
  /// The timeout of start, stop and monitor.
  Duration timeout{20000};
  /// Further parameters by the name of the node on which they apply.
  std::vector<std::pair<std::string, Parameters>> node_parameters{};
};

struct Group {
  std::string id{};
  std::vector<Primitive> members{};
  /// The stickiness of the whole group, whatever the number of its members.
  int stickiness = 0;
  /// For a group that returns to its preferred node: how long a failure keeps it away.
  std::optional<Duration> failure_timeout{};
};

struct Clone {
  std::string id{};
  Primitive primitive{};
};

/// An expression of a rule on a node attribute. `value` is empty for defined and not_defined.
struct Condition {
  std::string attribute{};
  std::string operation{};
  std::string value{};
};

/// A location constraint for one node, or for the nodes that meet all of `conditions`.
struct Location {
  std::string id{};
  std::string resource{};
  int score = 0;
  std::string node{};
  std::vector<Condition> conditions{};
  /// If set, the value of this node attribute replaces `score`.
  std::string score_attribute{};
};

/// `resource` runs only where `needed` runs, and starts after it. Without `colocation_id`, it only
/// starts later if both start together, and stops sooner.
struct Dependency {
  std::string order_id{};
  std::string colocation_id{};
  std::string resource{};
  std::string needed{};
};

struct Cluster {
  std::vector<Node> nodes{};
  /// How long the old software waited before it declared a node dead.
  std::optional<Duration> dead_time{};
  std::vector<Primitive> fence_devices{};
  std::vector<Clone> clones{};
  std::vector<Group> groups{};
  std::vector<Location> locations{};
  std::vector<Dependency> dependencies{};
};

/// The CIB document. Elements below a resource or constraint get its id followed by a dot and a
/// suffix. REQUIRES: the ids in `cluster` are distinct XML names without dots.
std::string cib_text(const Cluster& cluster);

/// corosync.conf. REQUIRES: the names and addresses are single words, and all nodes have the same
/// number of addresses. A node without addresses is reached by its name.
std::string corosync_text(const Cluster& cluster, const std::string& cluster_name);

}  // namespace systole::importer
