#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "crmd/core/wire/operation.h"
#include "crmd/core/wire/requests.h"
#include "crmd/core/wire/running_parameters.h"
#include "crmd/core/wire/types.h"
#include "lib/base/peer_protocol.h"
#include "lib/base/result.h"

/// What controllers tell each other. Delivered to all members of the group in one order, so that
/// whoever applies them in that order has the same state.
namespace systole::crmd::message {

/// Names one round of agreement after a change of members; never used twice.
struct RoundId {
  NodeNumber leader;
  std::uint64_t process = 0;
  std::uint64_t count = 0;

  auto operator<=>(const RoundId&) const = default;
};

/// Asks all members for their summaries. From its delivery on, the round's members stand at the
/// same point of the order.
struct SyncBegin {
  RoundId round;
  std::vector<NodeNumber> members;  ///< of the view it is meant for
  /// Those of them that take no part: they have said nothing for too long.
  std::set<NodeNumber> silent;
  bool quorate = false;
  std::uint32_t disks = 1;  ///< how many nodes must have a change on disk
};

struct AttributeValue {
  std::string name;
  std::string value;
  std::string set;
  std::string user;
  Milliseconds dampening{};
  bool is_private = false;
};

/// What a controller has inherited from the previous one on its node; see handover.h.
struct Handover {
  std::string tickets;                        ///< the `tickets` element; empty: none
  std::set<NodeNumber> ticket_holders;        ///< the nodes that may have seen a later change
  std::map<NodeNumber, std::string> stopped;  ///< the cleanly stopped nodes, with their names
};

/// What a member's replica is. `valid` is false for a process that has none yet.
struct Summary {
  RoundId round;
  bool valid = false;
  std::string name;  ///< of the sender
  Stamp stamp;
  Version version;
  std::string digest;           ///< of everything that is replicated
  bool continued = false;       ///< Replica::continued
  std::uint64_t seniority = 0;  ///< of the sender's coordinator, in its own replica
  std::uint64_t own_seniority = 0;
  Milliseconds present{};  ///< since the sender became a member
  std::string incarnation;
  std::string feature_set;
  std::vector<AttributeValue> attributes;  ///< the sender's own transient attributes
  bool has_watchdog = false;               ///< sbd guards the sender's node
  Capacity capacity;
  base::ProtocolRange protocol;
  std::string user_digest;      ///< see ancestry.h
  bool working = false;         ///< is_working_partition() before this round
  std::set<NodeNumber> roster;  ///< see roster.h
  Handover handover;
  std::string claims;  ///< an interlock::Offer
};

/// The authoritative replica, for those whose digests differ.
struct ReplicaImage {
  RoundId round;
  std::string image;
};

/// A member that took over another replica tells what that one could not know.
struct Report {
  std::string incarnation;
  /// The sender's `lrm` element as its own replica had it; empty: what the cluster has stays.
  std::string history;
  /// The sender's own replica held its history, so that `history` is to be believed even if empty.
  bool replaces_history = false;
  /// What its executor had not answered then, as far as that replica knew.
  std::vector<Operation> operations;
  RunningParameters running{};  ///< of the resources in `history`
};

struct CibChange {
  std::uint64_t token = 0;  ///< the sender's CallToken
  Now now;
  CibRequest request;
};

/// Nobody sends this. It keeps the positions in Message, which are the kinds on the wire.
struct Retired {};

/// The sender has promised this generation on its disk.
struct Promised {
  std::uint64_t generation = 0;
};

/// The coordinator saw quorum come or go without a change of members.
struct Quorum {
  bool quorate = false;
  std::uint32_t disks = 1;
};

/// What clients of the sender asked for, in their order.
struct AttributeChanges {
  Now now;
  std::vector<AttributeRequest> requests;
};

/// The coordinator says that dampened values are due.
struct AttributeFlush {
  Now now;
  std::vector<std::string> names;
};

struct Execute {
  RoundId round;  ///< worthless after the next change of members
  Now now;
  NodeNumber target;
  Operation operation;
};

/// Stop repeating an operation. The target reports a cancelled result with this key.
struct Cancel {
  RoundId round;
  Now now;
  NodeNumber target;
  std::string transition_key;
  std::string key;
  std::string resource;
  std::string task;
  Milliseconds interval{};
  std::string node;  ///< name of the node it is for, as in Operation
};

/// The target is to leave: its resources are stopped.
struct Leave {
  RoundId round;
  NodeNumber target;
};

/// The coordinator gives a node up that is no member of the group: its controller has not come back
/// within the grace, or Corosync has lost the node meanwhile.
struct GivenUp {
  RoundId round;
  NodeNumber node;
  bool in_cluster = false;  ///< still a member of Corosync
};

struct Result {
  Now now;
  std::uint64_t receipt = 0;
  OperationResult result;
  /// The executor never had it: what was recorded as pending is unknown again.
  bool never_ran = false;
  /// Concluded and not heard from an executor: of no worth once the operation has ended otherwise.
  bool concluded = false;
  /// Told before, and overwritten by the sender's report since: failures are counted already.
  bool repeated = false;
};

/// An operation of a remote node is on record as begun, and the node that was to tell its result
/// has lost it.
struct OperationLost {
  Now now;
  Operation operation;
};

/// A node was fenced (or a fencing failed).
struct Fenced {
  Now now;
  std::string target;
  /// The boot of the target that the fencing was meant for; a later one is not affected. Empty:
  /// the target was never seen.
  std::string incarnation;
  std::string action;
  bool succeeded = false;
  /// Of an unfencing: what the devices that were to let the node in are like, for the plans to
  /// come.
  std::string device_digests{};
  std::string open_device_digests{};  ///< the same without secret parameters
  /// interlock::fencing_stamp() from before the device was used. It is sent only if it is
  /// not empty.
  std::string stamp{};
};

/// A node is said to have been fenced and speaks to the group: it has to leave, before what it runs
/// is started elsewhere.
struct Condemned {
  Now now;
  std::string target;
  std::string incarnation;  ///< the boot that is meant; a later one is not affected
  bool by_hand = false;     ///< a person said so, no device
};

struct Resource {
  std::uint64_t token = 0;
  Now now;
  ResourceRequest request;
};

struct ResourceReply {
  NodeNumber target;
  std::uint64_t token = 0;
  ResourceRequest request;
  ResourceAnswer answer;
};

struct Ping {
  std::uint64_t token = 0;
  std::string node;  ///< empty: the coordinator
};

struct Pong {
  NodeNumber target;
  std::uint64_t token = 0;
  PingAnswer answer;
};

struct ShutdownWish {
  Now now;
  std::string remote;  ///< the remote node that wants to leave; empty: the sender
};

struct RemoveNode {
  Now now;
  std::string name;
  std::string id;
};

/// What the coordinator calls nodes that have not been seen.
struct NodeNames {
  std::map<NodeNumber, std::string> names;
};

/// The configuration that the round has chosen, if the authority has another one.
struct Configuration {
  RoundId round;
  std::string text;  ///< the CIB without its status
};

/// What the sender's disk holds.
struct Stored {
  RoundId round;
  /// How many configuration changes of this round it has; absent if it does not even have the
  /// configuration that the round began with.
  std::optional<std::uint64_t> changes;
  DiskHealth health = DiskHealth::kWorking;
};

/// All members of Corosync that the coordinator waits for; see pending_nodes.h.
struct Pending {
  RoundId round;
  Now now;
  std::set<NodeNumber> nodes;
};

/// The sender leaves in good order, and has erased its copy of the ledger.
struct Goodbye {
  std::string row;  ///< an interlock::Row
};

/// The sender's file has the claim of this order.
struct ClaimsSaved {
  std::string transition_key;
};

/// An operation without a result is not going to begin any more.
struct Unpinned {
  std::string machine;
  std::string resource;
  std::string transition_key;
};

}  // namespace systole::crmd::message

namespace systole::crmd {

/// The position of an alternative is its number on the wire: add new ones at the end.
using Message =
    std::variant<message::SyncBegin, message::Summary, message::ReplicaImage, message::Report,
                 message::CibChange, message::Retired, message::Promised, message::Quorum,
                 message::AttributeChanges, message::AttributeFlush, message::Execute,
                 message::Cancel, message::Leave, message::GivenUp, message::Result,
                 message::Fenced, message::Resource, message::ResourceReply, message::Ping,
                 message::Pong, message::ShutdownWish, message::RemoveNode, message::Condemned,
                 message::NodeNames, message::OperationLost, message::Configuration,
                 message::Stored, message::Pending, message::Goodbye, message::ClaimsSaved,
                 message::Unpinned>;

std::string encode(const Message& message);

/// The bytes that a client's request takes in a message. What a message has besides is less than a
/// hundred.
std::size_t encoded_size(const CibRequest& request);
std::size_t encoded_size(const AttributeRequest& request);

/// Bytes from the network: anything that is not exactly one message is kProtocol.
base::Result<Message> decode(std::string_view bytes);

}  // namespace systole::crmd
