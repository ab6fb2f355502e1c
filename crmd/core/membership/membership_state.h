#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "crmd/core/replication/agreement_state.h"
#include "crmd/core/replication/replica.h"
#include "crmd/core/wire/receipts.h"

namespace systole::crmd {

/// What the group knows of a node whose controller was in it at some time.
struct Peer {
  enum class State : std::uint8_t {
    kMember,     ///< in the group, and the group knows its state
    kReporting,  ///< in the group, its report is awaited
    kGrace,      ///< its controller died a moment ago
    kOverdue,    ///< its controller has not come back; the node is a member of Corosync
    kLost,       ///< its node is not a member of Corosync any more
    kLeft,       ///< left in good order
    kFenced,     ///< fenced since it was seen
    /// Its controller was replaced by one without a common protocol level. The node is a
    /// member of Corosync and may still run resources.
    kIncompatible,
  };
  State state = State::kReporting;
  std::string incarnation;
  std::uint64_t seniority = 0;  ///< smaller is more senior
  Receipts receipts;
  /// What the group knows of its operations may be from before it acted elsewhere.
  bool doubtful = false;
  bool leaving = false;    ///< told to leave, its resources are stopped
  bool condemned = false;  ///< it is said to have been fenced, and is alive
  bool condemned_by_hand = false;
  bool in_cluster = false;  ///< a member of Corosync, as far as the group was told
};

/// The nodes whose controllers the group has seen.
struct Members {
  // The same on all members of a synchronised group.
  std::map<NodeNumber, Peer> peers;
  std::uint64_t next_seniority = 1;

  // Known to this process only.
  struct SeenBoot {
    std::string incarnation;
    Milliseconds since{};  ///< steady
  };
  std::map<NodeNumber, SeenBoot> boots;  ///< since when this process knows the nodes' boots
  std::map<NodeNumber, Milliseconds> dead_since;  ///< controllers that are given a grace (steady)
  bool pending_told = false;    ///< this node's news of pending nodes is on its way
  std::set<NodeNumber> roster;  ///< the nodes that may run services; see roster.h
  /// Nodes that came into the nodelist, or whose entries were deleted, while this process ran.
  std::set<NodeNumber> added;
  /// Listed nodes that the group knew to be down, under any id, when it was told to forget them.
  std::set<NodeNumber> removed_while_down;
};

/// Why and when this node leaves the cluster.
struct OwnShutdown {
  bool wished = false;
  bool postponed = false;                        ///< until runs_unknown_operations() is over
  bool stays_down = false;                       ///< once this node has left; see watchdog.h
  std::optional<cib::Version> watchdog_checked;  ///< the configuration for which that was looked at
  std::optional<Milliseconds> time_to_leave;     ///< what this node was given, once condemned
};

struct MembershipContext : ReplicaContext {
  const Agreement& agreement;
  const LocalQuorum& quorum;
  Members& members;
  OwnShutdown& shutdown;
};

void check_invariants(const Members& members, const Agreement& agreement, NodeNumber self);

}  // namespace systole::crmd
