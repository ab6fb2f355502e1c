#include "crmd/core/operations/node_reports.h"

#include <cstdint>
#include <string>
#include <utility>

#include "crmd/core/membership/membership.h"
#include "crmd/core/operations/executor_link.h"
#include "crmd/core/operations/history.h"
#include "crmd/core/operations/history_entry.h"
#include "crmd/core/operations/remote_nodes.h"
#include "crmd/core/operations/shutdown_locks.h"
#include "crmd/core/operations/stream_positions.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "lib/base/strings.h"
#include "lib/xml/write.h"

namespace systole::crmd {
namespace {

std::string history_text(const Replica& replica, NodeNumber node) {
  const xml::Element entry = node_state(replica, node_id(node));
  const xml::Element history = entry ? entry.first_child("lrm") : xml::Element();
  return history ? xml::to_string(history) : std::string();
}

void replace_history(const OperationContext& state, NodeNumber node, const std::string& text) {
  clear_history(state, node, Cause::kOutside);
  if (text.empty()) return;
  const base::Result<xml::Document> history = xml::Document::parse(text);
  if (!history || !history->root().is("lrm")) {
    state.log(base::LogLevel::kError, base::cat("history reported by node ",
                                                node_name(state.replica, node), " is garbled"));
    return;
  }
  const xml::Document status = xml::Document::create("status");
  append_node_state(state.replica, status.root(), node).append_copy(history->root());
  note_foreign_entries(state.operations);
  modify_status(state, status, Cause::kOutside);
}

/// Whether a recurring operation is on record, but not this failure of it. The executor tells only
/// changes, so no later run would make up for that.
bool is_unrecorded_failure(const Replica& replica, const OperationResult& result) {
  const Operation& operation = result.operation;
  if (!is_recurring(operation) || !is_failure(result)) return false;
  const xml::Element record = recorded_resource(replica, operation.node_id, operation.resource);
  if (!record) return false;
  bool is_current = false;
  for (const xml::Element entry : record.children("lrm_rsc_op")) {
    if (entry.attribute("transition-key") != operation.transition_key) continue;
    if (base::parse_integer<int>(entry.attribute_or("rc-code", "")) == result.rc) return false;
    is_current = is_current || !was_overtaken(record, entry);
  }
  return is_current;
}

/// The members only take the receipt of this message, because it concludes no operation.
/// Its delivery shows the sender that the group has everything that it has sent before.
message::Result receipt_only(const Now& now, std::uint64_t receipt) {
  message::Result message;
  message.now = now;
  message.receipt = receipt;
  message.concluded = true;
  return message;
}

}  // namespace

void forget_operations(const OperationContext& state, NodeNumber node) {
  for (const auto& [key, flight] : state.operations.in_flight) {
    if (flight.target == node) abandon(state.operations, flight);
  }
  const std::size_t lost = std::erase_if(
      state.operations.in_flight, [&](const auto& entry) { return entry.second.target == node; });
  if (lost != 0) state.report(report::PlanNeeded{Urgency::kHard});
}

void clear_history(const OperationContext& state, NodeNumber node, Cause cause) {
  delete_path(state, node_state_path(node) + "/lrm", cause);
  state.operations.running.erase(node_id(node));
}

OwnReport own_report(const Replica& replica, const Operations& operations, NodeNumber self) {
  if (operations.report) return *operations.report;
  OwnReport report;
  if (!replica.live) return report;
  report.history = history_text(replica, self);
  report.replaces_history = true;
  const auto running = operations.running.find(node_id(self));
  if (running != operations.running.end()) report.running = running->second;
  for (const auto& [key, flight] : operations.in_flight) {
    if (flight.target == self) report.operations.push_back(flight.operation);
  }
  return report;
}

void send_report(const OperationContext& state) {
  // What this node sent before its summary has been delivered, or never will be.
  state.operations.requested_probes.clear();
  const auto self = state.members.peers.find(state.self());
  if (self == state.members.peers.end() || self->second.state != Peer::State::kReporting) return;
  message::Report report;
  report.incarnation = state.boot.incarnation;
  if (state.operations.report) {
    report.history = state.operations.report->history;
    report.replaces_history = state.operations.report->replaces_history;
    report.operations = state.operations.report->operations;
    report.running = state.operations.report->running;
  }
  state.multicast(report);
}

void apply_report(const OperationContext& state, NodeNumber sender, const message::Report& message,
                  Rejoin rejoin) {
  const xml::Document locks = locks_for(state.replica, sender);
  if (rejoin.booted) {
    // Whatever ran there in the boot before does not run any more.
    forget_operations(state, sender);
    clear_history(state, sender, Cause::kOutside);
  }
  if (message.replaces_history) {
    replace_history(state, sender, message.history);
    show_connections_of(state, sender);
    state.operations.running[node_id(sender)] = message.running;
    std::erase_if(state.operations.in_flight,
                  [&](const auto& entry) { return entry.second.target == sender; });
    for (const Operation& operation : message.operations) {
      state.operations.in_flight[operation.transition_key] = InFlight{sender, operation};
      state.report(report::OperationStarted{operation});
    }
  } else if (rejoin.doubtful) {
    clear_history(state, sender, Cause::kOutside);
  }
  restore_locks(state, sender, locks);
}

void keep_or_release_result(const OperationContext& state, NodeNumber sender,
                            const message::Result& message) {
  if (sender != state.self()) return;
  const auto self = state.members.peers.find(sender);
  if (state.operations.report && self != state.members.peers.end() &&
      self->second.state == Peer::State::kReporting) {
    state.operations.report->results.push_back(message);
  } else if (message.receipt != 0) {
    state.out.push_back(effect::ReleaseResult{message.receipt});
  }
}

void repeat_overwritten_result(const OperationContext& state, NodeNumber sender,
                               message::Result message) {
  if (sender != state.self() || state.operations.report) return;
  if (!state.operations.in_flight.contains(message.result.operation.transition_key) &&
      !is_unrecorded_failure(state.replica, message.result))
    return;
  message.repeated = true;
  message.receipt = 0;
  state.multicast(message);
}

void finish_own_report(const OperationContext& state) {
  if (state.operations.report) {
    for (message::Result& result : state.operations.report->results) {
      result.repeated = true;
      const std::uint64_t receipt = std::exchange(result.receipt, 0);
      state.multicast(result);
      if (receipt != 0) state.multicast(receipt_only(state.now, receipt));
    }
    state.operations.report.reset();
    for (const auto& [name, link] : state.executors.remote) renew_remote_monitors(state, name);
  }
  reconcile_operations(state);
}

}  // namespace systole::crmd
