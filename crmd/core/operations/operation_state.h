#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "crmd/core/attributes/attribute_state.h"
#include "crmd/core/interlock/ledger.h"
#include "crmd/core/wire/running_parameters.h"

namespace systole::crmd {

/// An operation that an executor has and has not answered.
struct InFlight {
  NodeNumber target;
  Operation operation;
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
  /// Those that may start a service. Unlike `keys`, a timeout at the DC does not remove one.
  std::set<std::string> unanswered;
  /// Those of `keys` that run once, and that it already had when this process connected.
  std::set<std::string> inherited;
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
  /// Resources on a remote node whose monitor another partition has cancelled, as it does before a
  /// stop, each with the `keys` of that moment. An entry stays until a later operation of this node
  /// has reported on the resource.
  std::map<std::string, std::set<std::string>> disturbed;
  /// Results that came before this node was in the group.
  std::vector<message::Result> unsent;
};

/// The highest stream position that was given out or found in the status.
struct LastPosition {
  message::RoundId round;              ///< in which `value` was read from the status
  std::optional<std::uint64_t> value;  ///< absent: it has to be read again
};

/// After a probe that a refusal has caused.
struct ProbePause {
  Milliseconds until{};  ///< by the DC's steady clock
  Milliseconds length{};
};

/// The failures of one resource with the retry policy; see lasting_failures.h. The times are
/// steady.
struct LastingFailure {
  std::map<std::string, Milliseconds> last_on;  ///< by node
  Milliseconds announced{};                     ///< the first alert, or the last reminder
  bool has_ended = false;                       ///< only its fail counts are left
};

/// What the group knows of operations beyond their history in the CIB.
struct Operations {
  // The same on all members of a synchronised group.
  std::map<std::string, InFlight> in_flight;         ///< by transition key
  std::map<std::string, RunningParameters> running;  ///< by the id of the node
  /// Of remote nodes, by name: what connected them last. A later connection may be to a later boot.
  std::map<std::string, std::string> remote_incarnations;
  /// A coordinator has given orders: nodes that nobody has seen are not waited for any longer.
  bool under_way = false;

  /// See stream_positions.h. Derived from the status, and so the same on all members.
  LastPosition last_position;
  // These begin anew with each round.
  std::map<interlock::Place, ProbePause> probe_pauses;
  std::set<NodeNumber> postponed_leaves;  ///< for the probes of their claims

  // Known to this process only.
  /// Nodes and resources that this node has asked to have probed again. A DC does not plan
  /// meanwhile.
  std::set<std::pair<std::string, std::string>> requested_probes;
  std::optional<Milliseconds> last_operation_end;    ///< on any node (steady)
  std::map<std::string, Milliseconds> remote_boots;  ///< when remote nodes were connected (steady)
  std::optional<OwnReport> report;
  std::map<std::string, LastingFailure> lasting_failures;  ///< by resource
  /// Stops and demotions that were in flight when their node was lost, by the name of that node.
  /// They are kept until it gets its next order.
  std::multimap<std::string, InFlight> abandoned;
};

/// The executors that this node gives orders to.
struct Executors {
  ExecutorLink local;
  /// Of the remote nodes whose connections this node holds, by name.
  std::map<std::string, ExecutorLink> remote;
  /// Resources that are connections and that this process has dealt with.
  std::set<std::string> connections;
  std::uint64_t own_cancels = 0;
  // By transition key; see gated_orders.h.
  std::map<std::string, effect::Execute> unsaved;
  std::map<std::string, Milliseconds> delayed_pins;  ///< when they end (steady)
};

/// Fail counts are attributes, which this part changes through attributes.h.
struct OperationContext : AttributeContext {
  Operations& operations;
  Executors& executors;
  interlock::Ledger& ledger;
};

/// Notes an operation whose result will never come, although its agent may still run.
void abandon(Operations& operations, const InFlight& flight);

void check_invariants(const Executors& executors);

}  // namespace systole::crmd
