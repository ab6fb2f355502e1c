#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "lib/base/fnv.h"
#include "lib/base/ids.h"

/// The events of the history, as plain values. This header needs no library, so that the
/// controller's core can create events.
///
/// Fields and enumerators are stored by position (record.cc): add new ones at the end.
namespace systole::history {

using Milliseconds = std::chrono::milliseconds;
using Time = std::chrono::sys_time<Milliseconds>;

/// Names an event in the whole cluster. The default value means "no event".
using EventId = base::Id<struct EventTag, std::uint64_t>;

/// FNV-1a with a final mix. The result is stored and compared between nodes, so it never changes.
constexpr std::uint64_t stable_hash(std::string_view bytes) {
  std::uint64_t hash = base::fnv1a(bytes);
  hash = (hash ^ (hash >> 32U)) * 0x9e3779b97f4a7c15U;
  return hash ^ (hash >> 29U);
}

/// Every node that observes an event derives the same `key` from it, and therefore the same id.
/// Ids are positive as signed numbers too, which is how SQLite stores them.
constexpr EventId event_id(std::string_view key) {
  return EventId((stable_hash(key) >> 1U) | 1U);
}

/// Where a resource was active just before an event.
struct Presence {
  bool active = false;  ///< on the event's node
  bool promoted = false;
  bool active_elsewhere = false;  ///< on another online node, as a clone's instances are
  bool promoted_elsewhere = false;
};

struct HostedResource {
  std::string id;
  Presence presence;
};

struct NodeChange {
  enum class Kind : std::uint8_t {
    kJoined,
    kLeft,            ///< after an orderly shutdown
    kLost,            ///< Corosync, or the connection of a remote node, has lost it
    kControllerLost,  ///< it is a Corosync member, but its controller did not come back
    kFenced,          ///< the cluster has accepted that it is down
  };
  Kind kind = Kind::kJoined;
  std::string node;
  bool quorate = false;  ///< whether the partition that saw the change has quorum
  /// Of kLost: how long it takes to notice a loss. For a cluster node this is the sum of Corosync's
  /// token and consensus timeouts, because nobody sees the moment at which a node fails.
  Milliseconds detection{};
  std::vector<HostedResource> resources{};  ///< active on the node, without fence devices
  EventId membership{};  ///< equal for all changes of one Corosync membership; it is no event
  /// The cluster nodes in the partition that saw the change. Empty for a remote node, and in the
  /// records of release 0.2.
  std::vector<std::string> members{};
};

struct QuorumChange {
  bool quorate = false;
  std::vector<std::string> members;
};

struct DcChange {
  std::string node;
};

/// One change in a plan: "Move web node2 -> node3".
struct DecisionStep {
  std::string verb;
  std::string subject;  ///< a resource, or the node of a fencing or shutdown
  std::string from;
  std::string to;
  std::string reason;
  bool blocked = false;

  bool operator==(const DecisionStep&) const = default;
};

/// A plan that the DC began to execute.
struct Decision {
  std::string dc;
  std::int64_t transition = 0;
  std::int64_t actions = 0;
  Milliseconds duration{};  ///< of the planning
  bool recovery = false;    ///< a failure led to it, rather than an administrator or a rule
  std::vector<DecisionStep> steps{};
  std::vector<EventId> other_causes{};  ///< besides Event::cause
};

/// The result of a resource operation. Its event has the time at which the operation ended.
struct Action {
  std::string node;
  std::string resource;
  std::string operation;
  Milliseconds interval{};
  Milliseconds duration{};
  std::int64_t exit_code = 0;  ///< a model::ExitCode
  std::int64_t status = 0;     ///< a model::ExecutionStatus
  bool failed = false;
  std::string exit_reason{};
  bool fence_device = false;
  Presence presence{};  ///< filled in only for failures, stops and demotions
  /// Of a start or promotion: the status showed no instance in that role on another node.
  bool first_instance = false;
};

struct Fencing {
  std::string target;
  std::string action;    ///< reboot, off or on
  std::string executor;  ///< the node that used the device, "a human", or empty
  std::string origin;    ///< the node on which it was requested
  std::string client;
  bool succeeded = false;
  std::string reason{};     ///< of a failure
  std::string sudo_user{};  ///< who ran the client with sudo; may be empty
};

/// What changed in one element of the configuration.
struct DiffHunk {
  std::string path;                ///< "/cib/configuration/resources/primitive[@id='web']"
  std::vector<std::string> lines;  ///< each begins with '+', '-' or, for a move, '~'
};

struct ConfigurationChange {
  std::string node;  ///< on which it was requested
  std::string user;
  std::string client;
  std::string version;  ///< of the CIB afterwards
  std::vector<DiffHunk> hunks{};
  std::string sudo_user{};  ///< who ran the client with sudo; may be empty
};

/// A problem, an act of the interlock, or a change of the status that led to a decision.
struct Notice {
  enum class Kind : std::uint8_t {
    kAttribute,
    kShutdown,
    kCleanup,
    kTicket,
    kConflict,
    kDiskFailed,
    kDiskRecovered,
    kInterlockRefusal,
    kInterlockWarning,
    kImpairment,  ///< see lib/model/impairments.h
    kClaimReleased,
    kProblem,  ///< a problem of the status has lasted
    kProblemEnded,
    kFollowed,  ///< changes of files or accounts have followed to the node
  };
  Kind kind = Kind::kAttribute;
  std::string node;  ///< empty for a ticket
  std::string text;
  /// Of a problem and its end: the primitives that run on `node`, but that it keeps from serving.
  std::vector<std::string> unavailable{};
};

/// One device as one node found it in a fence test.
struct TestedPath {
  std::string executor;
  std::string device;
  std::string result;  ///< one of model::FencePath::kResultNames
  Milliseconds duration{};
  std::string reason{};
};

/// What `systole fence-test` found for one node. Nobody was fenced.
struct FenceTest {
  std::string target;
  std::string origin;   ///< the node on which it was requested
  std::string verdict;  ///< one of model::FenceTestTarget::kVerdictNames
  bool succeeded = false;
  std::vector<TestedPath> paths{};
};

/// One of Corosync's links between two nodes went down or came up, as one of them saw it.
struct LinkChange {
  std::string node;  ///< that saw it
  std::string peer;
  std::int64_t link = 0;  ///< its number in corosync.conf
  bool up = false;
};

/// A silence that the cluster survived. One that reaches `limit` makes Corosync give a node up.
struct NearMiss {
  enum class Kind : std::uint8_t {
    kTokenDelay,       ///< Corosync's token came late
    kSchedulingPause,  ///< Corosync did not get the processor
  };
  Kind kind = Kind::kTokenDelay;
  std::string node;  ///< that measured it
  Milliseconds silence{};
  Milliseconds limit{};
};

/// The members of a partition, once they have all reported after a change of members or of quorum.
/// The other events tell only what has changed for the replica that the partition has kept, so they
/// do not take back what another partition has recorded.
struct RollCall {
  struct Instance {
    std::string node;
    std::string resource;
    bool promoted = false;
  };
  bool quorate = false;
  std::vector<std::string> members;
  /// What runs on them with no operation in flight, without fence devices.
  std::vector<Instance> instances{};
};

/// Visit it without a catch-all, so that a new kind does not compile until all code handles it.
using Details =
    std::variant<NodeChange, QuorumChange, DcChange, Decision, Action, Fencing, ConfigurationChange,
                 Notice, FenceTest, LinkChange, NearMiss, RollCall>;

struct Event {
  EventId id;
  Time time;  ///< by the clock of the node that recorded it
  EventId cause;
  Details details;
  /// The last event that the recording controller had applied from the message stream, and the
  /// time since then by its monotonic clock. Unlike `time`, they do not depend on a wall clock.
  EventId previous{};
  Milliseconds elapsed{};

  template <typename T>
  const T* as() const {
    return std::get_if<T>(&details);
  }
};

struct IsProblem {
  bool operator()(const NodeChange& it) const {
    return it.kind == NodeChange::Kind::kLost || it.kind == NodeChange::Kind::kControllerLost;
  }
  bool operator()(const QuorumChange& it) const { return !it.quorate; }
  bool operator()(const DcChange&) const { return false; }
  bool operator()(const Decision&) const { return false; }
  bool operator()(const Action& it) const { return it.failed; }
  bool operator()(const Fencing& it) const { return !it.succeeded; }
  bool operator()(const ConfigurationChange&) const { return false; }
  bool operator()(const Notice& it) const {
    return it.kind == Notice::Kind::kConflict || it.kind == Notice::Kind::kDiskFailed ||
           it.kind == Notice::Kind::kInterlockRefusal ||
           it.kind == Notice::Kind::kInterlockWarning ||
           (it.kind == Notice::Kind::kProblem && !it.unavailable.empty());
  }
  bool operator()(const FenceTest&) const { return false; }
  // These are warnings. They begin no incident, but one that follows names them.
  bool operator()(const LinkChange&) const { return false; }
  bool operator()(const NearMiss&) const { return false; }
  bool operator()(const RollCall&) const { return false; }
};

/// Whether the event is something that went wrong.
inline bool is_problem(const Event& event) {
  return std::visit(IsProblem{}, event.details);
}

}  // namespace systole::history
