#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lib/base/score.h"
#include "lib/model/configuration.h"
#include "lib/model/execution.h"
#include "lib/model/mirror_report.h"
#include "lib/model/node_warnings.h"
#include "lib/model/waits.h"
#include "policy/status/options.h"
#include "policy/status/types.h"

/// The state of a cluster as plain values. A view owns its data, so it may outlive the plan from
/// which it was built. Text comes from the CIB and from agents: a renderer must escape it.
namespace systole::policy::view {

/// A time that the CIB records, between the years 1970 and 9999.
using Time = std::chrono::sys_seconds;
/// A position in View::resources.
using ResourceIndex = std::size_t;

/// Ordered from best to worst.
enum class Health : std::uint8_t {
  kHealthy,
  kDegraded,  ///< every service runs, but something needs attention
  kDown,      ///< a service that should run does not, or is not known to
};

/// The last run of `systole drill`.
struct Drill {
  Time time{};           ///< when it began
  std::string result{};  ///< see lib/model/records.h
  std::string summary{};
};

struct Witness;  // policy/view/witness.h

struct Cluster {
  std::optional<std::string> name;
  std::optional<std::string> dc;  ///< the name of the DC; absent while none is elected
  bool quorate = false;
  NoQuorumPolicy no_quorum_policy = NoQuorumPolicy::kStop;
  bool fencing_enabled = false;
  /// Fencing is enabled, but there is neither a device nor a watchdog. No resource is managed then.
  bool lacks_fence_device = false;
  bool maintenance = false;
  bool stop_all_resources = false;
  /// The names of the online cluster nodes by their version of Systole, which is empty for a
  /// release before 0.3. The map is empty if no node announces a version.
  std::map<std::string, std::vector<std::string>> versions;
  /// Which of two online nodes would fence the other if they lost contact. Absent unless turns, a
  /// witness or a quorum device decide that.
  std::optional<std::string> split_winner;
  bool takes_turns = false;
  std::optional<Drill> last_drill;
  std::shared_ptr<const Witness> witness;  ///< null unless add_witness() has found one
};

enum class NodeState : std::uint8_t {
  kOnline,
  kPending,  ///< a Corosync member whose controller has not joined yet
  kOffline,
  kUnclean,  ///< its state is unknown until it is fenced
};

struct Node {
  std::string name;
  std::string id;
  NodeKind kind = NodeKind::kCluster;
  NodeState state = NodeState::kOffline;
  /// False for a remote, guest or bundle node whose connection should not run.
  bool should_be_online = true;
  bool standby = false;
  bool maintenance = false;
  bool only_votes = false;
  bool shutting_down = false;
  std::optional<Time> shutdown_requested;
  std::optional<std::string> unclean_reason;
  /// Whether the cluster may order its fencing now: fencing is enabled, a device is configured,
  /// the quorum rules allow it, and there is no obstacle.
  bool can_be_fenced = false;
  /// Why none of the configured devices could fence it.
  std::optional<std::string> fence_obstacle;
  /// The node that runs the container of a guest or bundle node, or the connection of a remote one.
  std::optional<std::string> host;
  /// Without the built-in attributes and the fail counts.
  std::map<std::string, std::string> attributes;
  /// Paths on that node of configurations that another partition has overridden.
  std::vector<std::string> conflict_files;
  /// Why the node cannot write the configuration. Absent while the node is offline.
  std::optional<std::string> disk_error;
  /// These two are absent while the node is offline.
  std::optional<model::LowDisk> low_disk;
  std::optional<model::ClockOffset> clock_offset;
  /// What hinders the cluster software on an online node, such as "/run is full".
  std::vector<std::string> impairments;
  /// The units that run on an online node although the cluster has not started them there.
  std::vector<std::string> stray_units;
  bool is_observed = false;  ///< its observer has completed the comparison of a service

  bool is_drained() const { return standby || maintenance || shutting_down; }
  bool is_in_service() const { return state == NodeState::kOnline && !is_drained() && !only_votes; }
};

enum class ResourceState : std::uint8_t {
  kRunning,
  kPartial,  ///< a group, clone or bundle of which only a part runs
  kStopped,
  kStarting,
  kUnknown,  ///< it was active on a node that is unclean
  kFailed,
};

/// Why a resource is not expected to run.
enum class StopReason : std::uint8_t {
  kDisabled,    ///< its target-role is Stopped
  kStopAll,     ///< the cluster property stop-all-resources
  kTicket,      ///< it needs a ticket that is revoked or in standby
  kDependency,  ///< it must run with or inside a resource that is not expected to run
  kRemoved,     ///< it is no longer configured, or beyond the size of its clone
};

/// Why a resource serves no client although it runs. A restart would not help.
enum class Obstacle : std::uint8_t {
  kWritesWait,    ///< its mirror completes no write
  kNoRealServer,  ///< its director has no working real server
  kHeld,          ///< neither the witness nor the other node lets its node serve
};

/// The instances of a clone, or the replicas of a bundle.
struct InstanceCounts {
  int running = 0;
  /// Not clone-max, which also counts nodes that an anonymous clone is not meant to run on, but
  /// the instances that are active or that the plan places.
  int expected = 0;
  int promoted = 0;
  int promoted_expected = 0;
};

/// A configured resource, an instance of one, or an implicit part of a bundle or guest node.
struct Resource {
  std::string id;             ///< with the instance number: "web:1"
  std::string configured_id;  ///< without it
  model::ResourceKind kind = model::ResourceKind::kPrimitive;
  std::optional<ResourceIndex> parent;  ///< always before this resource
  std::optional<std::string> agent;     ///< of a primitive: "ocf:heartbeat:IPaddr2"
  std::optional<int> instance;          ///< the number of its clone instance or bundle replica
  ResourceState state = ResourceState::kStopped;
  Health health = Health::kHealthy;
  /// When a primitive failed or stopped, if the operation history proves it.
  std::optional<Time> since;
  /// When failure-policy=retry tries it again, if it waits for that.
  std::optional<Time> next_attempt;
  bool is_retried = false;  ///< it is among Placement::retried
  bool is_unmonitored =
      false;  ///< a primitive without a recurring monitor, under failure-policy=retry
  /// Where it is active, in the order of View::nodes.
  std::vector<std::string> nodes;
  Role role = Role::kStopped;             ///< never kUnknown; the highest role of its members
  std::optional<StopReason> stop_reason;  ///< absent if it should run
  bool managed = true;
  bool maintenance = false;
  bool blocked = false;    ///< the cluster cannot recover it without an administrator
  bool anonymous = false;  ///< a clone of interchangeable instances, or a part of one
  bool implicit = false;   ///< created by the cluster for a bundle or a guest node
  bool multiple_active = false;
  /// A constraint with model::kTemporaryPrefix names it and keeps it off an available node.
  bool has_temporary_ban = false;
  /// A promotable clone of which no unpromoted instance may be promoted.
  bool lacks_standby = false;
  /// Set for a top-level resource and its running members, which are then down.
  std::optional<Obstacle> obstacle;
  std::optional<InstanceCounts> instances;  ///< of a clone or bundle
  /// Its position in View::services. Absent for fence devices, and for top-level resources that
  /// are implicit or removed.
  std::optional<std::size_t> service;

  bool should_run() const { return !stop_reason; }
};

/// A failed operation in the history of an online node. Here and below, instances of an anonymous
/// clone are named by their configured id, as in the history.
struct Failure {
  std::string resource;
  std::string node;
  std::string operation;
  std::chrono::milliseconds interval{0};
  model::ExitCode exit_code = model::ExitCode::kGenericError;
  model::ExecutionStatus execution_status = model::ExecutionStatus::kDone;
  std::optional<std::string> exit_reason;
  std::optional<Time> time;
  std::optional<std::chrono::milliseconds> duration;
  /// It was not recent, the resource works again, and the failure bans it from no node for good.
  bool is_over = false;
};

/// A fail count that is above 0 and has not expired.
struct FailCount {
  std::string resource;
  std::string node;
  base::Score count;
  std::optional<base::Score> threshold;  ///< migration-threshold; absent if it is switched off
  std::optional<Time> last_failure;
  /// The retry policy runs the resource elsewhere, because it has recently failed here.
  bool awaits_repair = false;

  bool threshold_reached() const { return threshold && count >= *threshold; }
};

/// An operation that has begun and has no result yet.
struct PendingOperation {
  std::string resource;  ///< a Resource::id
  std::string node;
  std::string operation;
};

enum class ActionKind : std::uint8_t {
  kFence,
  kShutdown,
  kStart,
  kStop,
  kRestart,
  kRecover,
  kMove,
  kMigrate,
  kReload,
  kPromote,
  kDemote,
  kRepromote,
};

/// A change that the plan contains. Probes and monitors are left out.
struct PlannedAction {
  ActionKind kind = ActionKind::kStart;
  std::optional<std::string> resource;  ///< a Resource::id; absent for kFence and kShutdown
  std::string node;                     ///< where it happens; the destination of a move
  std::optional<std::string> from_node;
  std::optional<Role> role;  ///< the role that an instance of a promotable clone will have
  std::optional<std::string> fence_action;  ///< "reboot", "off" or "on"
  std::optional<std::string> reason;
  bool blocked = false;                       ///< it is needed, but cannot be executed
  std::optional<PendingOperation> waits_for;  ///< it starts only after the end of this operation
  std::optional<model::Wait> wait;            ///< why it does not start yet, whatever the reason
};

struct Ticket {
  std::string id;
  bool granted = false;
  bool standby = false;
};

/// The latest attempt to fence or unfence a node, which has failed.
struct FailedFencing {
  std::string node;
  std::string action;  ///< "reboot", "off" or "on"
  std::string reason;
  std::optional<Time> time;

  bool operator==(const FailedFencing&) const = default;
};

/// One of Corosync's links is down between a node and some others, which another link reaches.
struct LostLink {
  std::uint32_t link = 0;
  std::string node;
  std::vector<std::string> peers;
  std::optional<Time> since;
};

/// A start, promotion or migration that the interlock refuses.
struct Refusal {
  std::string resource;
  std::string node;  ///< on which it was to run
  model::Wait cause;
};

/// The copy of a mirrored disk on an online node.
struct MirrorCopy {
  std::string mirror;  ///< the name of the DRBD resource
  std::string node;
  std::string state;           ///< see lib/model/mirror_report.h
  std::optional<int> percent;  ///< of a resync
  /// Absent for ocf:systole:mirror-state, which reports only the state.
  std::optional<model::MirrorReport> report{};

  bool is_current() const { return state == "current"; }
};

/// A running director that has no working real server for some of its virtual services.
struct UnservedDirector {
  std::string resource;  ///< the configured id
  std::string node;
  std::string services;      ///< separated by blanks
  bool has_clients = false;  ///< false for a standby director
};

/// A running service address that another machine uses too.
struct DisputedAddress {
  std::string resource;  ///< the configured id
  std::string node;
  std::string address;
  std::string machine;  ///< the other machine's MAC address
};

/// A reason why a failover would not work. See model::ReadinessFinding for most fields.
struct Finding {
  enum class Kind : std::uint8_t {
    kNoFailover,  ///< the planner would not recover a service after the loss of its node
    kOfService,   ///< an observer's finding for a service
    kOfNode,      ///< an observer's finding for all services
  };

  Kind kind = Kind::kOfService;
  std::string service{};  ///< empty for kOfNode
  std::string node{};     ///< that has reported it, or that is excluded; may be empty
  std::string rule{};
  std::string subject{};
  std::string text{};
  std::string repair{};
  std::string repair_node{};
  std::size_t omitted = 0;  ///< the further findings that did not fit into the node's report
};

/// Ordered from best to worst.
enum class Readiness : std::uint8_t { kReady, kUnknown, kNotReady };

/// One reason why the cluster is not healthy. Its kinds are the rows of crmd/health/rows.inc.
struct Problem {
  std::string text{};     ///< what is wrong, without a time
  std::string advice{};   ///< what to do, as a clause
  std::string command{};  ///< the shell command of that advice, if it has exactly one
  std::optional<std::string> resource{};
  std::optional<std::string> node{};
  std::optional<Time> since{};
  Health severity = Health::kDegraded;
  bool needs_person = false;  ///< the cluster waits until somebody acts
  /// It follows from planned work or from another problem, so it causes no alert.
  bool is_expected = false;
  /// What `systole check` calls it, if that is not its mirror, resource or node.
  std::string subject{};
  /// The rules of `systole check` that describe it better, if they find it too.
  std::vector<std::string_view> detailed_by{};
  std::optional<Finding> finding{};

  // health::judge() sets the rest.
  std::string_view id{};  ///< of its row
  std::string mirror{};   ///< this and `copy_node` name the copy that it was found in
  std::string copy_node{};
  bool is_event = false;  ///< `since` is the time of an event
  std::string message{};  ///< the text, and the advice in parentheses
  /// Problems with one repair are shown as one. This is the position of the first of them, whose
  /// `shown` is the message for all. That of the others is empty.
  std::size_t shown_with = 0;
  std::string shown{};
};

/// A top-level resource with its companions; see lib/model/service.h.
struct Service {
  std::string name;
  ResourceIndex main = 0;  ///< its state and its nodes are those of the service
  std::vector<ResourceIndex> companions{};
  std::vector<std::string> addresses{};  ///< without a prefix length
  std::optional<std::string> mirror{};   ///< a MirrorCopy::mirror
  std::vector<std::size_t> problems{};   ///< positions in View::problems, the most severe first
  Health health = Health::kHealthy;
  /// Absent unless it runs, and before add_readiness().
  std::optional<Readiness> standby{};
  /// No observer's report on it is missing, so a finding that is not listed does not exist.
  bool is_compared = false;
  std::string standby_reason{};  ///< why `standby` is kUnknown, as a clause; otherwise empty
};

/// The problems and the health, also those of the services, are set by health::judge().
struct View {
  Time time;                         ///< for which rules and failure timeouts were evaluated
  Health health = Health::kHealthy;  ///< the highest severity of the problems
  std::vector<Problem> problems;     ///< the most severe first
  Cluster cluster;
  std::vector<Node> nodes;  ///< in configuration order
  /// In configuration order, each followed by its members. Implicit and removed top-level
  /// resources come last; removed ones are listed only while they are active.
  std::vector<Resource> resources;
  std::vector<Service> services;  ///< in configuration order
  std::vector<Failure> failures;
  std::vector<FailCount> fail_counts;
  std::vector<PendingOperation> pending_operations;
  std::vector<PlannedAction> planned_actions;  ///< fencing first, shutdowns last
  std::vector<Ticket> tickets;
  std::vector<FailedFencing> failed_fencings;  ///< of the nodes that still need it
  std::vector<LostLink> lost_links;
  std::vector<Refusal> refusals;
  std::vector<model::Wait> leftover_claims;  ///< that no refusal names
  std::vector<MirrorCopy> mirror_copies;     ///< by mirror, then in the order of the nodes
  std::vector<UnservedDirector> unserved_directors;
  std::vector<DisputedAddress> disputed_addresses;
  std::vector<Finding> findings;  ///< without the accepted ones
  std::string accepted;           ///< the value of the property check-ignore
  /// Access control hides a part of the CIB. There are no planned actions then.
  bool partial = false;

  /// Whether at most one of several nodes may run services.
  bool is_left_alone() const {
    return nodes.size() > 1 && std::ranges::count_if(nodes, &Node::is_in_service) < 2;
  }
};

}  // namespace systole::policy::view
