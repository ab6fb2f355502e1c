#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "lib/base/result.h"
#include "lib/corosync_conf/settings.h"
#include "policy/status/status.h"

namespace systole::crmd::facts {

using NodeNames = std::vector<std::string>;

/// A cluster node as the CIB knows it.
struct Member {
  std::string name;
  std::string id;
  bool online = false;          ///< it is in Corosync's membership
  bool should_survive = false;  ///< it is the fencing::preferred_survivor()
};

std::vector<Member> members_of(const policy::Status& status);

/// Which partitions have quorum, by the rules of votequorum(5) and corosync-qdevice(8).
class Quorum {
 public:
  /// Without `settings`, each node has one vote, and a cluster of two has `two_node`. `quorate` is
  /// the state before the failure. kInvalidArgument if an online member is not in the nodelist.
  static base::Result<Quorum> create(const std::optional<corosync_conf::Settings>& settings,
                                     const std::vector<Member>& members, bool quorate);

  enum class Device : std::uint8_t { kWorks, kFails };

  /// Whether `side` has quorum if the cluster splits at once into `sides`, which contain it.
  /// Members that are on no side have failed.
  bool has_quorum(const NodeNames& side, const std::vector<NodeNames>& sides,
                  Device device = Device::kWorks) const;

  /// The rules some time after only `survivors` were left, when last_man_standing has lowered the
  /// expected votes.
  Quorum after(const NodeNames& survivors) const;

  bool has_device() const { return settings_.device.has_value(); }
  bool is_two_node() const { return settings_.two_node; }
  bool waits_for_all() const { return settings_.wait_for_all; }
  /// Whether a partition with quorum can be sure that no other one has it. Watchdog fencing needs
  /// that.
  bool is_exclusive(const NodeNames& side) const;

  /// "2 of 3 votes, quorum device (ffsplit)".
  std::string describe() const;

 private:
  struct Voter {
    std::uint32_t id = 0;
    std::uint32_t votes = 1;
  };

  std::uint32_t votes_of(const NodeNames& nodes) const;
  std::uint32_t needed() const;
  bool breaks_tie(const corosync_conf::TieBreaker& rule, const NodeNames& side,
                  const NodeNames& candidates) const;
  bool gets_device_vote(const NodeNames& side, const std::vector<NodeNames>& sides) const;

  corosync_conf::Settings settings_;
  std::map<std::string, Voter> voters_;
  NodeNames online_;
  std::string preferred_;  ///< the node whose heuristic passes
  bool quorate_ = false;
  bool lowered_ = false;  ///< an administrator has lowered the expected votes at run time
};

}  // namespace systole::crmd::facts
