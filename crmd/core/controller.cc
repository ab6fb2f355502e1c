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
#include "crmd/core/membership/condemnation.h"
#include "crmd/core/membership/membership.h"
#include "crmd/core/membership/pending_nodes.h"
#include "crmd/core/membership/shutdown.h"
#include "crmd/core/membership/watchdog.h"
#include "crmd/core/operations/executor_link.h"
#include "crmd/core/replication/agreement.h"
#include "crmd/core/replication/alerts.h"
#include "crmd/core/replication/ancestry.h"
#include "crmd/core/replication/bootstrap.h"
#include "crmd/core/replication/disk.h"
#include "crmd/core/replication/durability.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/silence.h"
#include "crmd/core/replication/storage_notices.h"
#include "crmd/core/state.h"
#include "crmd/core/transition/coordination.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

void load_stored(ControllerState& state, const event::StoredCib& stored) {
  base::Result<xml::Document> text = xml::Document::parse(stored.text);
  base::Result<cib::Document> document =
      text ? cib::Document::adopt(std::move(text).value(), state.schemas)
           : base::Result<cib::Document>(text.error());
  if (!document) {
    state.log(base::LogLevel::kError, base::cat("the CIB on disk cannot be used, waiting for that "
                                                "of other nodes: ",
                                                document.error().message));
    return;
  }
  state.replica.document = std::move(document).value();
  // The status is that of the running cluster, never that of the past.
  if (xml::Element status = state.replica.document.root().first_child("status")) {
    status.remove_children();
  }
  state.stamp = stored.stamp;
  note_configured(state);
}

void on_started(ControllerState& state, const event::Started& event) {
  state.started = true;
  state.boot = event;
  if (event.stored) load_stored(state, *event.stored);
  state.boot.stored.reset();
  state.boot.checkpoint.clear();
  start_lineage(state, event.stored && event.stored->edited_offline);
  restore_checkpoint(state, event.checkpoint);
}

void on_quorum_changed(ControllerState& state, const event::QuorumChanged& event) {
  LocalQuorum& quorum = state.quorum;
  std::set<NodeNumber> members(event.members.begin(), event.members.end());
  alert_of_members(state, members);
  quorum.known = true;
  quorum.members = std::move(members);
  quorum.quorate = event.quorate;
  quorum.expected_votes = event.expected_votes;
  std::erase_if(quorum.stale, [&](NodeNumber node) { return !quorum.members.contains(node); });
  std::erase_if(state.agreement.incompatible,
                [&](NodeNumber node) { return !quorum.members.contains(node); });
  // No message confirms a request at level 1.
  if (state.agreement.level == 1) state.agreement.pending_told = false;
  begin_round_if_ready(state, false);
  check_absent_nodes(state);
  tell_quorum(state);
}

void on_delivered(ControllerState& state, const event::Delivered& event) {
  base::Result<Message> message = decode(event.bytes);
  if (!message) {
    state.log(base::LogLevel::kError,
              base::cat("message from node ", node_name(state, event.sender),
                        " ignored: ", message.error().message));
    return;
  }
  dispatch(state, event.sender, std::move(message).value());
}

void on_view_event(ControllerState& state, const event::ViewChanged& event) {
  on_view(state, event);
  if (state.agreement.phase == Agreement::Phase::kAlone) return;
  restart_attribute_queue(state);
  std::vector<message::Result> unsent;
  unsent.swap(state.executor.unsent);
  for (const message::Result& result : unsent) state.multicast(result);
}

void on_timer(ControllerState& state, const TimerId& timer) {
  switch (timer.kind) {
    case TimerId::Kind::kSync:
      on_quorum_overdue(state);
      break;
    case TimerId::Kind::kSilence:
      on_silence(state);
      break;
    case TimerId::Kind::kWord:
      on_word_overdue(state);
      break;
    case TimerId::Kind::kGrace:
      on_grace_over(state, NodeNumber(static_cast<std::uint32_t>(timer.number)));
      break;
    case TimerId::Kind::kAttributes:
      on_attribute_timer(state, timer.number);
      break;
    case TimerId::Kind::kShutdown:
      on_shutdown_overdue(state);
      break;
    case TimerId::Kind::kReset:
      on_reset_timer(state);
      break;
    case TimerId::Kind::kCollected:
      on_attributes_collected(state);
      break;
    case TimerId::Kind::kPersist:
      on_persist_retry(state);
      break;
    case TimerId::Kind::kDiskStalled:
      on_disk_stalled(state);
      break;
    default:
      on_coordination_timer(state, timer);
      break;
  }
}

/// Overloads for every kind of event.
struct Handler {
  ControllerState& state;

  void respell(std::string& node) const { node = known_spelling(state, node); }

  void operator()(const event::Started& e) const { on_started(state, e); }
  void operator()(const event::NodesConfigured& e) const {
    state.boot.nodes = e.nodes;
    tell_node_names(state);
    tell_quorum(state);
    state.coordination.described = false;
    need_plan(state, Urgency::kHard);
  }
  void operator()(const event::ViewChanged& e) const { on_view_event(state, e); }
  void operator()(const event::QuorumChanged& e) const { on_quorum_changed(state, e); }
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
  void operator()(const event::ShutdownRequested& e) const { on_shutdown_request(state, e); }
  void operator()(const event::TimerFired& e) const { on_timer(state, e.timer); }
  void operator()(const event::ExecutorConnected& e) const { on_executor_connected(state, e); }
  void operator()(const event::ExecutorLost& e) const { on_executor_lost(state, e); }
  void operator()(const event::OperationFinished& e) const { on_operation_finished(state, e); }
  void operator()(const event::FenceFinished& e) const { on_fence_finished(state, e); }
  void operator()(event::FenceObserved e) const {
    respell(e.target);
    alert_of_fencing(state, e);
    on_fence_observed(state, e);
  }
  void operator()(const event::Persisted& e) const { on_persisted(state, e); }
  void operator()(const event::PlanReady& e) const { on_plan_ready(state, e); }
  void operator()(const event::ConflictsListed& e) const { on_conflicts_listed(state, e); }
};

}  // namespace

void ControllerState::multicast(const Message& message) {
  send_waiting_attributes(*this);
  out.push_back(effect::Multicast{encode(message)});
}

std::string node_name(const ControllerState& state, NodeNumber node) {
  if (state.live) {
    const auto known = state.replica.names.find(node);
    return known == state.replica.names.end() ? std::to_string(node.value()) : known->second;
  }
  const std::string name = configured_name(state, node);
  return name.empty() ? std::to_string(node.value()) : name;
}

std::optional<NodeNumber> node_number(const ControllerState& state, std::string_view name) {
  if (state.live) {
    for (const auto& [node, known] : state.replica.names) {
      if (known == name) return node;
    }
    return std::nullopt;
  }
  for (const ConfiguredNode& configured : state.boot.nodes) {
    if (!name.empty() && configured_name(state, configured.number) == name) {
      return configured.number;
    }
  }
  return std::nullopt;
}

bool in_view(const ControllerState& state, NodeNumber node) {
  const std::vector<NodeNumber>& view = state.agreement.view;
  return std::binary_search(view.begin(), view.end(), node);
}

Controller::Controller(const cib::Schemas* schemas)
    : state_(std::make_unique<ControllerState>(schemas)) {}
Controller::~Controller() = default;

Effects Controller::step(const Event& event, const Now& now) {
  state_->now = now;
  if (state_->exiting) return {};
  std::visit(Handler{*state_}, event);
  publish_own_attributes(*state_);
  watch_own_condemnation(*state_);
  check_own_watchdog(*state_);
  publish_storage_notices(*state_);
  tell_pending_nodes(*state_);
  coordinate(*state_);
  const auto* delivered = std::get_if<event::Delivered>(&event);
  const bool applied = delivered != nullptr && delivered->sender == state_->self();
  update_checkpoint(*state_, applied ? std::string_view(delivered->bytes) : std::string_view());
  Effects effects;
  effects.swap(state_->out);
  return effects;
}

const cib::Document& Controller::document() const {
  return state_->replica.document;
}

std::vector<NodeView> Controller::nodes() const {
  std::map<NodeNumber, std::string> names;
  for (const auto& [node, peer] : state_->replica.peers) names[node] = node_name(*state_, node);
  for (const ConfiguredNode& node : state_->boot.nodes) {
    const bool known = state_->replica.names.contains(node.number);
    std::string name =
        known ? node_name(*state_, node.number) : configured_name(*state_, node.number);
    if (!name.empty()) names[node.number] = std::move(name);
  }
  std::vector<NodeView> out;
  for (const auto& [node, name] : names) {
    const bool controller = synchronized() && in_view(*state_, node);
    const bool in_cluster = controller || state_->quorum.members.contains(node);
    out.push_back({node, name, in_cluster, controller});
  }
  return out;
}

std::optional<NodeNumber> Controller::coordinator() const {
  return synchronized() ? coordinator_of(*state_) : std::nullopt;
}

bool Controller::quorate() const {
  return state_->replica.quorate;
}

std::uint64_t Controller::generation() const {
  return state_->stamp.generation;
}

std::uint64_t Controller::replaced_configurations() const {
  return state_->replaced_configurations;
}

std::size_t Controller::size_by_pattern(const AttributeRequest& change) const {
  const std::size_t each = encoded_size(change);
  std::size_t total = 0;
  for (const auto& [name, attribute] : state_->replica.attributes.attributes()) {
    total += each + name.size();
  }
  for (const std::string& name : state_->attribute_queue.names) total += each + name.size();
  return total;
}

bool Controller::synchronized() const {
  return state_->synchronized();
}

}  // namespace systole::crmd
