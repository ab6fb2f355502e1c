#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "fencing/core/incarnation.h"
#include "fencing/core/operation.h"
#include "lib/base/peer_protocol.h"

namespace systole::fencing {

/// Messages that fencers multicast. CPG delivers them to every fencer, the sender too, in one
/// order.

/// Fence a target.
struct RequestMessage {
  HistoryEntry entry;
  FenceOrder order;
  Token token;
  bool operator==(const RequestMessage&) const = default;
};

/// What the sender's devices can do for an operation.
struct AnswerMessage {
  std::string operation;
  std::vector<DeviceOffer> offers;
  bool operator==(const AnswerMessage&) const = default;
};

/// The owner's choice.
struct PlanMessage {
  std::string operation;
  Plan plan;
  bool operator==(const PlanMessage&) const = default;
};

/// The executor's result of an attempt.
struct ResultMessage {
  std::string operation;
  std::uint32_t attempt = 0;
  ActionResult result;
  WallTime date;
  bool operator==(const ResultMessage&) const = default;
};

/// The executor's device is busy with other targets (pcmk_action_limit), so that the attempt starts
/// up to `wait` later: that is not its own time, and a device that is stopped between off and on
/// leaves its target off.
struct WaitMessage {
  std::string operation;
  std::uint32_t attempt = 0;
  std::chrono::milliseconds wait{0};
  bool operator==(const WaitMessage&) const = default;
};

/// The owner waits no longer, for an attempt (its executor says nothing) or for the operation
/// (attempt 0).
struct GiveUpMessage {
  std::string operation;
  std::uint32_t attempt = 0;
  ActionResult result;
  WallTime date;
  bool operator==(const GiveUpMessage&) const = default;
};

/// A person says that the target is down.
struct ConfirmMessage {
  HistoryEntry entry;
  Token token;
  bool operator==(const ConfirmMessage&) const = default;
};

/// Forget ended fencings of `target`, or of all when it is empty.
struct CleanupMessage {
  std::string target;
  Token token;
  bool operator==(const CleanupMessage&) const = default;
};

/// Sent by every member when somebody joined. The first that is delivered after the change names
/// the exchange: whoever refers to it has seen the change.
struct MarkMessage {
  std::uint64_t exchange = 0;
  bool operator==(const MarkMessage&) const = default;
};

/// The exchange waits for members that say nothing: it begins anew without those of them that have
/// still not spoken when this is delivered.
struct SilenceMessage {
  std::uint64_t exchange = 0;
  std::set<NodeNumber> silent;
  bool operator==(const SilenceMessage&) const = default;
};

/// The target is to reset itself if it is still in that incarnation; see watchdog.h.
struct EndMessage {
  NodeNumber target;
  std::string incarnation;
  std::uint64_t run = 0;  ///< the sender's, that waits for the target's end; 0: see fenced_boots.h
  std::uint64_t proof = 0;  ///< set once the time is over: that it comes back shows that nothing
                            ///< has changed meanwhile
  bool operator==(const EndMessage&) const = default;
};

/// The protocol levels that the sender supports; see negotiation.h. Only release 0.6 sends this,
/// ahead of its SyncMessage, if SYSTOLE_PEER_PROTOCOL excludes level 1.
struct OfferMessage {
  std::uint64_t exchange = 0;
  base::ProtocolRange protocol{};
  bool incumbent = false;           ///< the sender has worked in a quorate partition
  std::set<NodeNumber> left_out{};  ///< members that the sender ignores
  bool operator==(const OfferMessage&) const = default;
};

/// Compares what a device says about a node with the node itself; see trust.h.
struct PowerMessage {
  enum class Kind : std::uint8_t {
    kOff,    ///< the device has reported a member as off
    kAlive,  ///< that member's answer
    kOn,     ///< a distrusted device has reported its target as on
  };
  Kind kind = Kind::kOff;
  std::string device;
  NodeNumber target;
  std::string incarnation{};  ///< of the target

  bool operator==(const PowerMessage&) const = default;
};

struct SyncMessage;

using Message =
    std::variant<RequestMessage, AnswerMessage, PlanMessage, ResultMessage, GiveUpMessage,
                 ConfirmMessage, CleanupMessage, MarkMessage, SyncMessage, WaitMessage,
                 SilenceMessage, EndMessage, OfferMessage, PowerMessage>;

/// A message with its sender.
struct Delivery;

/// What one component of the membership knows and others may not.
struct SyncState {
  std::vector<HistoryEntry> history;
  std::vector<Operation> operations;
  std::vector<Delivery> backlog;  ///< delivered, but waiting for an earlier exchange to complete
  bool operator==(const SyncState&) const;
};

/// Sent by every member in an exchange. The members work on once they have all of them.
struct SyncMessage {
  std::uint64_t exchange = 0;
  std::string name;  ///< the sender's node name
  Incarnation incarnation{};
  /// Of nodes that are away, as far as the sender knows.
  std::map<NodeNumber, Incarnation> absent{};
  SyncState state;                  ///< empty unless the sender speaks for those that know the same
  std::set<NodeNumber> left_out{};  ///< members that the sender does not hear
  base::ProtocolRange protocol{};   ///< as in OfferMessage
  bool incumbent = true;            ///< as in OfferMessage
  bool operator==(const SyncMessage&) const = default;
};

struct Delivery {
  NodeNumber sender;
  Message message;
  bool operator==(const Delivery&) const = default;
};

inline bool SyncState::operator==(const SyncState& other) const {
  return history == other.history && operations == other.operations && backlog == other.backlog;
}

}  // namespace systole::fencing
