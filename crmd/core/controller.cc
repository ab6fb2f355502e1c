#include "crmd/core/controller.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "crmd/core/attributes/attribute_queue.h"
#include "crmd/core/attributes/attributes.h"
#include "crmd/core/calls.h"
#include "crmd/core/checkpoint.h"
#include "crmd/core/dispatch.h"
#include "crmd/core/handover.h"
#include "crmd/core/interlock/store.h"
#include "crmd/core/ledger_events.h"
#include "crmd/core/membership/condemnation.h"
#include "crmd/core/membership/membership.h"
#include "crmd/core/membership/pending_nodes.h"
#include "crmd/core/membership/roster.h"
#include "crmd/core/membership/shutdown.h"
#include "crmd/core/membership/watchdog.h"
#include "crmd/core/node_changes.h"
#include "crmd/core/operations/executor_link.h"
#include "crmd/core/operations/gated_orders.h"
#include "crmd/core/operations/history.h"
#include "crmd/core/operations/lasting_failures.h"
#include "crmd/core/replication/agreement.h"
#include "crmd/core/replication/alerts.h"
#include "crmd/core/replication/ancestry.h"
#include "crmd/core/replication/bootstrap.h"
#include "crmd/core/replication/disk.h"
#include "crmd/core/replication/durability.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/presence.h"
#include "crmd/core/replication/recording.h"
#include "crmd/core/replication/silence.h"
#include "crmd/core/replication/storage_notices.h"
#include "crmd/core/replication/usable_cib.h"
#include "crmd/core/reports.h"
#include "crmd/core/rounds.h"
#include "crmd/core/state.h"
#include "crmd/core/transition/coordination.h"
#include "crmd/core/transition/coordinator_watch.h"
#include "crmd/core/transition/fence_targets.h"
#include "lib/base/check.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

void load_stored(ControllerState& state, const event::StoredCib& stored) {
  base::Result<xml::Document> text = xml::Document::parse(stored.text);
  base::Result<cib::Document> document =
      text ? cib::Document::adopt(std::move(text).value(), state.replica.schemas)
           : base::Result<cib::Document>(text.error());
  if (!document) {
    state.step().log(base::LogLevel::kError,
                     base::cat("the CIB on disk cannot be used, waiting for that "
                               "of other nodes: ",
                               document.error().message));
    return;
  }
  state.replica.document = std::move(document).value();
  // The status is that of the running cluster, never that of the past.
  if (xml::Element status = state.replica.document.root().first_child("status")) {
    status.remove_children();
  }
  state.replica.stamp = stored.stamp;
  note_configured(state.replica);
}

void on_started(ControllerState& state, const event::Started& event) {
  state.boot = event;
  state.replica.nodelist = std::exchange(state.boot.nodes, {});
  state.ledger = interlock::load_ledger(std::exchange(state.boot.claims, {}),
                                        own_name(state.replica, state.self()), event.incarnation);
  if (event.stored) load_stored(state, *event.stored);
  if (!require_usable_cib(state.replica_context())) return;
  state.boot.stored.reset();
  state.boot.checkpoint.clear();
  start_lineage(state.storage_context(), event.stored && event.stored->edited_offline);
  restore_checkpoint(state, event.checkpoint);
  load_handover(state, std::exchange(state.boot.handover, {}));
  start_roster(state.membership_context());
}

void on_delivered(ControllerState& state, const event::Delivered& event) {
  base::Result<Message> message = decode(event.bytes);
  if (!message) {
    state.step().log(base::LogLevel::kError,
                     base::cat("message from node ", node_name(state.replica, event.sender),
                               " ignored: ", message.error().message));
    return;
  }
  state.delay = state.delays.measure(event.sender, *message, state.now);
  dispatch(state, event.sender, std::move(message).value());
}

void record_roll_call(ControllerState& state) {
  if (state.exiting || !state.agreement.synchronized() || has_reporters(state.members)) return;
  const std::pair current(state.agreement.round, state.replica.quorate);
  if (std::exchange(state.last_roll_call, current) == current) return;
  record_membership(state.replica_context(), state.agreement,
                    roll_call(state.replica, state.agreement.view));
}

/// The senders' times would mix the clocks of all nodes in one incident.
void date_records(ControllerState& state) {
  const history::Time time(state.now.wall - std::exchange(state.delay, {}));
  for (Effect& effect : state.out) {
    if (auto* record = std::get_if<effect::Record>(&effect)) record->event.time = time;
  }
}

void on_timer(ControllerState& state, const TimerId& timer) {
  switch (timer.kind) {
    case TimerId::Kind::kSync:
      on_quorum_overdue(state.agreement_context());
      tell_quorum(state.membership_context(), state.storage.durability.needed);
      break;
    case TimerId::Kind::kSilence:
      on_silence(state.agreement_context(), reporting_members(state.agreement, state.members));
      break;
    case TimerId::Kind::kWord:
      if (const auto silent = on_word_overdue(state.transition_context()))
        leave_out(state.agreement_context(), {*silent});
      break;
    case TimerId::Kind::kGrace:
      on_grace_over(state.membership_context(),
                    NodeNumber(static_cast<std::uint32_t>(timer.number)));
      break;
    case TimerId::Kind::kAttributes:
      on_attribute_timer(state.attribute_context(), timer.number);
      break;
    case TimerId::Kind::kShutdown:
      on_shutdown_overdue(state.membership_context(),
                          operations_go_on(state.replica, state.operations, state.now));
      break;
    case TimerId::Kind::kReset:
      on_reset_timer(state.membership_context());
      break;
    case TimerId::Kind::kCollected:
      on_attributes_collected(state.attribute_context());
      break;
    case TimerId::Kind::kPins:
      tell_ended_pins(state.operation_context());
      break;
    case TimerId::Kind::kFailures:
      review_lasting_failures(state.operation_context());
      break;
    case TimerId::Kind::kPersist:
      on_persist_retry(state.storage_context());
      break;
    case TimerId::Kind::kDiskStalled:
      on_disk_stalled(state.storage_context());
      break;
    default:
      on_coordination_timer(state.transition_context(), timer);
      break;
  }
}

/// Overloads for every kind of event.
struct Handler {
  ControllerState& state;

  void respell(std::string& node) const { node = known_spelling(state.replica, node); }

  void operator()(const event::Started& e) const { on_started(state, e); }
  void operator()(const event::NodesConfigured& e) const {
    change_nodelist(state.membership_context(), e.nodes);
    announce_node_names(state);
    tell_quorum(state.membership_context(), state.storage.durability.needed);
    state.coordination.described = false;
    need_plan(state.transition_context(), Urgency::kHard);
  }
  void operator()(const event::ViewChanged& e) const { handle_view(state, e); }
  void operator()(const event::QuorumChanged& e) const {
    on_quorum_changed(state.agreement_context(), e);
    check_absent_nodes(state.membership_context());
    tell_quorum(state.membership_context(), state.storage.durability.needed);
  }
  void operator()(const event::Delivered& e) const { on_delivered(state, e); }
  void operator()(const event::CibCall& e) const { on_cib_call(state, e); }
  void operator()(event::AttributeCall e) const {
    respell(e.request.node);
    on_attribute_call(state, e);
  }
  void operator()(event::AttributeQueryCall e) const {
    respell(e.query.node);
    on_attribute_query(state, e);
  }
  void operator()(event::ResourceCall e) const {
    respell(e.request.node);
    on_resource_call(state, e);
  }
  void operator()(event::PingCall e) const {
    respell(e.node);
    on_ping_call(state, e);
  }
  void operator()(event::RemoveNodeCall e) const {
    respell(e.name);
    on_remove_node_call(state, e);
  }
  void operator()(const event::ShutdownRequested& e) const {
    if (e.remote.empty() && state.agreement.phase != Agreement::Phase::kAlone &&
        runs_unknown_operations(state.operation_context())) {
      state.shutdown.postponed = true;
      return;
    }
    on_shutdown_request(state.membership_context(), e);
  }
  void operator()(const event::TimerFired& e) const { on_timer(state, e.timer); }
  void operator()(const event::ExecutorConnected& e) const {
    on_executor_connected(state.operation_context(), e);
  }
  void operator()(const event::ExecutorLost& e) const {
    on_executor_lost(state.operation_context(), e);
  }
  void operator()(const event::OperationFinished& e) const {
    on_operation_finished(state.operation_context(), e);
  }
  void operator()(const event::FenceFinished& e) const {
    on_fence_finished(state.transition_context(), e);
  }
  void operator()(event::FenceObserved e) const {
    respell(e.target);
    alert_of_fencing(state.replica_context(), e);
    on_fence_observed(state.transition_context(), e);
  }
  void operator()(event::FencingsInFlight e) const {
    for (std::string& target : e.targets) respell(target);
    on_fencings_in_flight(state.transition_context(), e.targets);
  }
  void operator()(const event::Persisted& e) const { on_persisted(state.storage_context(), e); }
  void operator()(const event::PlanReady& e) const { on_plan_ready(state.transition_context(), e); }
  void operator()(const event::ConflictsListed& e) const {
    on_conflicts_listed(state.storage_context(), e);
  }
};

void check_parts(const ControllerState& state) {
  if (state.exiting) return;
  CHECK(state.reports.empty());
  check_invariants(state.agreement, state.replica);
  check_invariants(state.storage);
  check_invariants(state.members, state.agreement, state.self());
  check_invariants(state.attributes);
  check_invariants(state.executors);
  check_invariants(state.ledger);
  check_invariants(state.coordination);
}

}  // namespace

Controller::Controller(const cib::Schemas* schemas)
    : state_(std::make_unique<ControllerState>(schemas)) {}
Controller::~Controller() = default;

Effects Controller::step(const Event& event, const Now& now) {
  ControllerState& state = *state_;
  state.now = now;
  if (state.exiting) return {};
  begin_step(state.attributes.queue);
  std::visit(Handler{state}, event);
  if (!state.exiting && std::exchange(state.shutdown.postponed, false))
    Handler{state}(event::ShutdownRequested{});
  pass_reports_on(state);
  // The calls below only send messages. They must not report anything: check_parts() verifies that.
  publish_own_attributes(state.attribute_context());
  watch_own_condemnation(state.membership_context());
  check_own_watchdog(state.membership_context());
  publish_storage_notices(state.storage_context(), is_full_member(state.members, state.self()));
  tell_pending_nodes(state.membership_context());
  record_roll_call(state);
  coordinate(state.transition_context());
  send_attributes_first(state.attribute_context());
  check_parts(state);
  const auto* delivered = std::get_if<event::Delivered>(&event);
  const bool applied = delivered != nullptr && delivered->sender == state.self();
  update_checkpoint(state, applied ? std::string_view(delivered->bytes) : std::string_view());
  update_handover(state);
  save_claims(state);
  date_records(state);
  Effects effects;
  effects.swap(state.out);
  return effects;
}

const cib::Document& Controller::document() const {
  return state_->replica.document;
}

std::vector<NodeView> Controller::nodes() const {
  std::map<NodeNumber, std::string> names;
  for (const auto& [node, peer] : state_->members.peers)
    names[node] = node_name(state_->replica, node);
  for (const ConfiguredNode& node : state_->replica.nodelist) {
    const bool known = state_->replica.names.contains(node.number);
    std::string name = known ? node_name(state_->replica, node.number)
                             : configured_name(state_->replica, node.number);
    if (!name.empty()) names[node.number] = std::move(name);
  }
  std::vector<NodeView> out;
  for (const auto& [node, name] : names) {
    const bool controller = synchronized() && in_view(state_->agreement, node);
    const bool in_cluster = controller || state_->quorum.members.contains(node);
    out.push_back({node, name, in_cluster, controller});
  }
  return out;
}

std::optional<NodeNumber> Controller::coordinator() const {
  return synchronized() ? coordinator_of(state_->agreement, state_->members) : std::nullopt;
}

bool Controller::quorate() const {
  return state_->replica.quorate;
}

std::uint64_t Controller::generation() const {
  return state_->replica.stamp.generation;
}

std::uint64_t Controller::replaced_configurations() const {
  return state_->storage.replaced_configurations;
}

std::size_t Controller::size_by_pattern(const AttributeRequest& change) const {
  const std::size_t each = encoded_size(change);
  std::size_t total = 0;
  for (const auto& [name, attribute] : state_->attributes.table.attributes()) {
    total += each + name.size();
  }
  for (const std::string& name : state_->attributes.queue.names) total += each + name.size();
  return total;
}

std::optional<std::vector<ClaimView>> Controller::claims() const {
  if (!synchronized() || !state_->ledger.active) return std::nullopt;
  std::vector<ClaimView> out;
  for (const auto& [node, row] : state_->ledger.rows) {
    for (const auto& [resource, claim] : row.claims) {
      if (claim.level == interlock::Level::kNone) continue;
      const auto& [standard, provider, type] = claim.service.agent;
      out.push_back({node, resource,
                     base::cat(standard, ":", provider, provider.empty() ? "" : ":", type),
                     claim.level == interlock::Level::kPromoted, claim.is_pinned(), claim.assumed,
                     claim.deleted, row.state == interlock::Row::State::kDown});
    }
  }
  return out;
}

std::vector<std::string> Controller::unknown_nodes() const {
  return interlock::unknown_nodes(state_->ledger);
}

const interlock::Ledger& Controller::ledger() const {
  return state_->ledger;
}

bool Controller::resumes_alone() const {
  return state_->handover.resumes_alone;
}

bool Controller::keeps_services() const {
  return keeps_own_services(*state_);
}

bool Controller::synchronized() const {
  return state_->agreement.synchronized();
}

}  // namespace systole::crmd
