#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "lib/base/duration.h"

/// Corosync's settings as plain values. The defaults are those of corosync.conf(5), votequorum(5)
/// and corosync-qdevice(8) for Corosync 3.1.
namespace systole::corosync_conf {

struct Node {
  std::uint32_t id = 0;  ///< `nodeid`; zero if it is not set, which only udp and udpu allow
  std::string name;      ///< `name`, or else the address of the lowest link
  std::uint32_t votes = 1;
  std::map<std::uint32_t, std::string> links;  ///< `ringN_addr` by N

  bool operator==(const Node&) const = default;
};

/// Which of two equal partitions wins.
struct TieBreaker {
  enum class Kind { kLowest, kHighest, kListed };
  Kind kind = Kind::kLowest;
  std::vector<std::uint32_t> nodes;  ///< for kListed: node ids, the preferred one first

  bool operator==(const TieBreaker&) const = default;
};

struct QuorumDevice {
  std::string model;                  ///< "net"
  std::string host;                   ///< of corosync-qnetd
  std::string algorithm = "ffsplit";  ///< or "lms"
  std::uint32_t votes = 0;            ///< by default one less than the votes of all nodes
  TieBreaker tie_breaker;
  base::Milliseconds timeout{10000};
  base::Milliseconds sync_timeout{30000};
  bool heuristics = false;       ///< commands on the nodes take part in choosing the partition
  bool prefers_serving = false;  ///< one of them is that of serving_heuristic.h

  bool operator==(const QuorumDevice&) const = default;
};

struct Settings {
  std::string cluster_name;
  std::string transport = "knet";
  std::vector<Node> nodes;  ///< in the order of the nodelist

  /// The effective token timeout: `token` plus `token_coefficient` for each node beyond two.
  base::Milliseconds token{3000};
  /// `consensus`, by default 1.2 times the effective token timeout.
  base::Milliseconds consensus{3600};

  bool votequorum = false;  ///< `quorum.provider` is corosync_votequorum
  /// `quorum.expected_votes`, or else the votes of all nodes and of the quorum device. Votes that
  /// were lowered at run time do not show here.
  std::uint32_t expected_votes = 0;
  bool two_node = false;
  bool wait_for_all = false;  ///< on by default with `two_node`
  bool last_man_standing = false;
  base::Milliseconds last_man_standing_window{10000};
  std::optional<TieBreaker> auto_tie_breaker;  ///< nothing: it is off
  std::optional<QuorumDevice> device;

  bool operator==(const Settings&) const = default;
};

}  // namespace systole::corosync_conf
