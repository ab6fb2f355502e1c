#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "crmd/core/attributes/attribute_state.h"
#include "crmd/core/delivery_delays.h"
#include "crmd/core/membership/membership_state.h"
#include "crmd/core/operations/operation_state.h"
#include "crmd/core/replication/agreement_state.h"
#include "crmd/core/replication/replica.h"
#include "crmd/core/replication/storage_state.h"
#include "crmd/core/transition/coordination_state.h"
#include "crmd/core/wire/step.h"

namespace systole::crmd {

/// See checkpoint.h.
struct CheckpointState {
  bool exists = false;
  bool outdated = false;            ///< the image has to be written again
  std::uint64_t disk_requests = 0;  ///< Disk::requests when the image was written
  std::size_t image_bytes = 0;
  std::size_t journal_bytes = 0;
};

/// See handover.h.
struct HandoverState {
  message::Handover inherited;          ///< what of the previous controller's record is still open
  std::uint64_t inherited_ring = 0;     ///< Corosync's ring when that controller stopped
  std::set<NodeNumber> ticket_holders;  ///< as in message::Handover, for this node's own record
  std::string written;                  ///< the record that the shell has
  bool resumes_alone = false;           ///< see Controller::resumes_alone()
};

/// A question of a client of this node that another one is to answer.
struct Question {
  NodeNumber asked;
  std::variant<ResourceRequest, message::Ping> text;
  bool unheard = false;  ///< who was asked is gone
};

/// The states of all parts. Only the files in this folder, which connect the parts, may use it.
struct ControllerState {
  explicit ControllerState(const cib::Schemas* schemas) : replica(schemas) {}

  event::Started boot;
  bool exiting = false;
  // Of the current step.
  Now now;
  Milliseconds delay{};  ///< of its message
  Effects out;
  std::vector<Report> reports;

  Replica replica;
  Agreement agreement;
  LocalQuorum quorum;
  Storage storage;
  Members members;
  OwnShutdown shutdown;
  Attributes attributes;
  Operations operations;
  Executors executors;
  interlock::Ledger ledger;
  Coordination coordination;
  Observations observations;

  CheckpointState checkpoint;
  HandoverState handover;
  DeliveryDelays delays;
  std::pair<message::RoundId, bool> last_roll_call;  ///< in the history: its round, and the quorum
  std::map<std::uint64_t, Question> questions;       ///< by CallToken

  NodeNumber self() const { return boot.self; }
  Step step() { return {boot, now, out, reports, exiting}; }
  ReplicaContext replica_context() { return {step(), replica}; }
  AgreementContext agreement_context() { return {replica_context(), agreement, quorum}; }
  StorageContext storage_context() { return {replica_context(), agreement, storage}; }
  MembershipContext membership_context() {
    return {replica_context(), agreement, quorum, members, shutdown};
  }
  AttributeContext attribute_context() {
    return {replica_context(), agreement, members, attributes};
  }
  OperationContext operation_context() {
    return {attribute_context(), operations, executors, ledger};
  }
  TransitionContext transition_context() {
    return {step(),     replica,    agreement, quorum,       members,
            attributes, operations, ledger,    coordination, observations};
  }
};

}  // namespace systole::crmd
