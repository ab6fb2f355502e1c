#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "crmd/core/attributes/attribute_queue.h"
#include "crmd/core/attributes/attribute_table.h"
#include "crmd/core/transition/coordination_state.h"
#include "crmd/core/wire/effect.h"
#include "crmd/core/wire/event.h"
#include "crmd/core/wire/message.h"
#include "crmd/core/wire/receipts.h"
#include "crmd/core/wire/running_parameters.h"
#include "crmd/core/wire/types.h"
#include "lib/base/peer_protocol.h"
#include "lib/cib/document.h"
#include "lib/cib/storage_notices.h"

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
    /// Level 2: its controller was replaced by one without a common protocol level. The node is a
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

/// An operation that an executor has and has not answered.
struct InFlight {
  NodeNumber target;
  Operation operation;
};

/// Everything that is the same on all members of a synchronised group.
struct Replica {
  explicit Replica(cib::Document initial) : document(std::move(initial)) {}

  cib::Document document;
  AttributeTable attributes;
  std::map<NodeNumber, std::string> names;  ///< of nodes; see node_names.h
  std::map<NodeNumber, Peer> peers;
  /// Of remote nodes, by name: what connected them last. A later connection may be to a later boot.
  std::map<std::string, std::string> remote_incarnations;
  std::uint64_t next_seniority = 1;
  std::map<std::string, InFlight> in_flight;         ///< by transition key
  std::map<std::string, RunningParameters> running;  ///< by the id of the node
  /// It descends from that of the group that made its generation, through members that lived on:
  /// what it tells of members and their order is the cluster's. A generation is of one group, so
  /// two such replicas with one generation count seniority alike.
  bool continued = false;
  /// A coordinator has given orders: nodes that nobody has seen are not waited for any longer.
  bool under_way = false;
  bool quorate = false;
};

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
  message::RoundId round;
  /// The protocol level of the group. All members change it at the end of the same round.
  base::ProtocolLevel level = base::kSupportedProtocol.highest;
  bool has_release_one = false;  ///< a member of this round keeps no lineage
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
  bool pending_told = false;      ///< this node's news of pending nodes is on its way
  std::set<NodeNumber> outdated;  ///< who needs the authority's replica
  /// Delivered since the change of members, to be applied once there is one replica.
  std::vector<std::pair<NodeNumber, Message>> held;
};

/// The view's generation, and what is on the disks of the members.
struct Durability {
  enum class Phase : std::uint8_t {
    kNone,         ///< the view has no quorum, and no generation
    kPreparing,    ///< its members are to promise to use no lower one
    kEstablished,  ///< a majority of disks has promised it
  };
  Phase phase = Phase::kNone;
  /// The view's generation. In a view without one, the highest that a member has promised.
  std::uint64_t generation = 0;
  std::set<NodeNumber> promised;
  std::uint32_t needed = 1;               ///< how many nodes must have a change on disk
  std::map<NodeNumber, Version> durable;  ///< in the current generation
  std::set<NodeNumber> failed;            ///< whose last write failed

  bool established() const { return phase == Phase::kEstablished; }
};

/// What the members have stored in this round; see redundancy.h.
struct Redundancy {
  struct Member {
    std::optional<std::uint64_t> changes;  ///< as in message::Stored
    DiskHealth health = DiskHealth::kWorking;
  };
  std::uint64_t first_change = 0;  ///< Disk::change when the round completed
  std::map<NodeNumber, Member> members;
};

/// What is on the disk of this node.
struct Disk {
  struct Content {
    Stamp stamp;
    Version version;
    std::uint64_t change = 0;
  };
  struct Write {
    PersistId id;
    Content content;
    bool overdue = false;
  };
  Content content;
  std::optional<Write> in_progress;
  bool outdated = false;  ///< there is something newer than what is being written
  std::uint64_t next_write = 1;
  /// Numbers the configurations of this process: it grows with each change and each round.
  std::uint64_t change = 0;
  DiskHealth health = DiskHealth::kWorking;
  std::string error;  ///< why the disk is not working; empty while it is
};

/// See storage_notices.h.
struct Notices {
  std::vector<std::string> conflict_files;
  bool disk_reported = false;               ///< the last alert said that the disk does not work
  std::optional<cib::StorageNotices> sent;  ///< multicast, and not seen in the CIB yet
};

/// See checkpoint.h.
struct CheckpointState {
  bool exists = false;
  bool outdated = false;  ///< the image has to be written again
  std::size_t image_bytes = 0;
  std::size_t journal_bytes = 0;
};

/// A client of this node that waits for its change.
struct PendingCall {
  Version version;           ///< to be durable; meaningful once applied
  std::uint64_t change = 0;  ///< the same as a value of Disk::change
  bool applied = false;
  CibAnswer answer;
};

/// A question of a client of this node that another one is to answer.
struct Question {
  NodeNumber asked;
  std::variant<ResourceRequest, message::Ping> text;
  bool unheard = false;  ///< who was asked is gone
};

/// votequorum's view of this node alone.
struct LocalQuorum {
  bool known = false;
  bool quorate = false;
  std::set<NodeNumber> members;
  std::uint32_t expected_votes = 0;
  /// Counted as members although CPG says that they went down: news is on its way.
  std::set<NodeNumber> stale;
};

/// What this node has to tell after it took over another replica, until it is delivered.
struct OwnReport {
  std::string history;
  bool replaces_history = false;
  std::vector<Operation> operations;
  RunningParameters running;
  /// Results delivered since the takeover: not in `history`, which replaces what they changed.
  std::vector<message::Result> results;
};

struct ExecutorLink {
  std::string remote;  ///< the remote node whose executor it is; empty: this node's
  bool connected = false;
  std::vector<Effect> waiting;  ///< until it is connected
  /// Operations that it has, or will be given.
  std::set<std::string> keys;
  /// What it repeats, as far as this process knows.
  struct Recurring {
    std::string resource;
    std::string task;
    Milliseconds interval{};
    auto operator<=>(const Recurring&) const = default;
  };
  std::set<Recurring> recurring;
  std::map<std::string, Recurring> cancelled;  ///< not yet answered, by transition key
  std::set<std::string> resources;             ///< that a remote node's executor knows
  /// Results that came before this node was in the group.
  std::vector<message::Result> unsent;
};

/// What the others wait for from the coordinator since something happened that it has to act upon.
enum class AwaitedWord : std::uint8_t {
  kNone,
  kAny,     ///< any message of its
  kAsked,   ///< a question was sent, and is not delivered
  kAnswer,  ///< the group has the question
};

struct ControllerState {
  explicit ControllerState(const cib::Schemas* schema_set)
      : schemas(schema_set), replica(cib::Document::empty(schema_set)) {}

  const cib::Schemas* schemas;
  event::Started boot;
  bool started = false;
  bool live = false;  ///< the replica was a group's, not only the disk's
  bool exiting = false;
  bool shutdown_wished = false;
  std::optional<Milliseconds> last_operation_end;  ///< on any node (steady); see shutdown.h
  bool stays_down = false;                         ///< once this node has left; see watchdog.h
  std::optional<cib::Version> watchdog_checked;  ///< the configuration for which that was looked at
  bool published = false;  ///< this node's standard attributes, since the last agreement
  Replica replica;
  Stamp stamp;
  Agreement agreement;
  Durability durability;
  Redundancy redundancy;
  Disk disk;
  Notices notices;
  CheckpointState checkpoint;
  /// How often a round has replaced this node's configuration by a different one.
  std::uint64_t replaced_configurations = 0;
  LocalQuorum quorum;
  ExecutorLink executor;
  /// To the remote nodes whose connections this node holds, by name.
  std::map<std::string, ExecutorLink> remote_executors;
  /// Resources that are connections and that this process has dealt with.
  std::set<std::string> connections;
  std::uint64_t own_cancels = 0;
  AwaitedWord awaited_word = AwaitedWord::kNone;
  Coordination coordination;
  std::optional<OwnReport> report;
  std::map<std::uint64_t, PendingCall> calls;   ///< by CallToken
  std::map<std::uint64_t, Question> questions;  ///< by CallToken
  AttributeQueue attribute_queue;
  struct SeenFencing {
    message::Fenced fenced;
    Milliseconds at{};  ///< steady
    bool by_hand = false;
    bool doubted = false;  ///< the group was told that the target is alive
    /// Corosync has not delivered this node's ping since, so it may not have missed the target yet.
    bool awaits_ring = false;
  };
  /// Fencings that the fencers announced and the group has not recorded, by target.
  std::map<std::string, SeenFencing> fenced;
  struct SeenBoot {
    std::string incarnation;
    Milliseconds since{};  ///< steady
  };
  std::map<NodeNumber, Milliseconds> dead_since;  ///< controllers that are given a grace (steady)
  std::map<NodeNumber, SeenBoot> boots;  ///< since when this process knows the nodes' boots
  std::map<std::string, Milliseconds> remote_boots;  ///< the same of remote nodes, by name
  std::optional<Milliseconds> time_to_leave;         ///< what this node was given, once condemned

  Now now;      ///< of the current step
  Effects out;  ///< of the current step

  NodeNumber self() const { return boot.self; }
  bool synchronized() const { return agreement.phase == Agreement::Phase::kDone; }
  /// Sends `message` after everything that was asked for before.
  void multicast(const Message& message);
  void log(base::LogLevel level, std::string text) {
    out.push_back(effect::Log{level, std::move(text)});
  }
};

/// The name of a node, or its number in decimal: the same on all members once the replica is the
/// group's, and before that what this node's configuration says.
std::string node_name(const ControllerState& state, NodeNumber node);
std::optional<NodeNumber> node_number(const ControllerState& state, std::string_view name);
bool in_view(const ControllerState& state, NodeNumber node);

}  // namespace systole::crmd
