#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "crmd/core/replication/replica.h"
#include "lib/base/peer_protocol.h"

namespace systole::crmd {

/// Finding one replica after a change of members.
struct Agreement {
  enum class Phase : std::uint8_t {
    kAlone,      ///< not in the group
    kWaiting,    ///< for the leader's SyncBegin
    kSummaries,  ///< for the members' summaries
    kImage,      ///< for the authoritative replica and the chosen configuration
    kDone,
  };
  Phase phase = Phase::kAlone;
  std::vector<NodeNumber> group;  ///< its members as CPG counts them, ascending
  std::vector<NodeNumber> view;   ///< those of them that take part, ascending
  std::set<NodeNumber> silent;    ///< those that do not; see silence.h
  Milliseconds waiting_since{};   ///< steady time at which this node began to wait; see silence.h
  message::RoundId round;
  /// The protocol level of the group. All members change it at the end of the same round.
  base::ProtocolLevel level = base::kSupportedProtocol.highest;
  bool round_quorate = false;
  std::uint32_t round_disks = 1;
  bool begin_sent = false;
  std::uint64_t begins = 0;  ///< how many rounds this process has led
  std::map<NodeNumber, message::Summary> summaries;
  NodeNumber authority;  ///< whose status the group uses
  NodeNumber source;     ///< whose configuration the group uses
  /// What those two have sent. Both are applied in one step, so that an interrupted round leaves
  /// this node's replica as it was.
  std::optional<std::string> image;
  std::optional<std::string> configuration;
  /// Members of Corosync whose last controller had no protocol level in common with the group.
  std::set<NodeNumber> incompatible;
  std::set<NodeNumber> outdated;  ///< who needs the authority's replica
  /// Delivered since the change of members, to be applied once there is one replica.
  std::vector<std::pair<NodeNumber, Message>> held;

  bool synchronized() const { return phase == Phase::kDone; }
};

/// votequorum's view of this node alone.
struct LocalQuorum {
  bool known = false;
  bool quorate = false;
  std::set<NodeNumber> members;
  std::uint32_t expected_votes = 0;
  std::uint64_t ring = 0;  ///< as in event::QuorumChanged
  /// Counted as members although CPG says that they went down: news is on its way.
  std::set<NodeNumber> stale;
};

struct AgreementContext : ReplicaContext {
  Agreement& agreement;
  LocalQuorum& quorum;
};

bool in_view(const Agreement& agreement, NodeNumber node);

void check_invariants(const Agreement& agreement, const Replica& replica);

}  // namespace systole::crmd
