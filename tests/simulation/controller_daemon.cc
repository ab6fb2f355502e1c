#include "tests/simulation/controller_daemon.h"

#include <utility>

#include "crmd/core/wire/message.h"
#include "crmd/shell/adapters/plan_calculation.h"
#include "lib/cib/schemas.h"
#include "lib/cib_model/snapshot_reader.h"
#include "tests/simulation/audit.h"
#include "tests/simulation/late_results.h"
#include "tests/simulation/machine.h"
#include "tests/simulation/recorders.h"
#include "tests/simulation/skipped_plans.h"

namespace systole::simulation {

namespace effect = crmd::effect;
namespace event = crmd::event;

namespace {

const cib::Schemas& built_schemas() {
  static const cib::Schemas schemas(SYSTOLE_BINARY_DIR "/schemas");
  return schemas;
}

}  // namespace

ControllerDaemon::ControllerDaemon(Machine& machine)
    : machine_(machine),
      world_(machine.site().world),
      process_(world_),
      link_(world_, machine.site().network, process_,
            {.on_view =
                 [this](const cluster::View& view) {
                   for (event::ViewChanged& change : views_.change(view)) step(std::move(change));
                 },
             .on_message =
                 [this](const cluster::Member& sender, std::string bytes) {
                   if (views_.is_current(sender))
                     step(event::Delivered{sender.node, std::move(bytes)});
                 },
             .on_quorum =
                 [this](const cluster::Quorum& quorum) {
                   step(event::QuorumChanged{quorum.quorate, quorum.members, quorum.expected_votes,
                                             quorum.ring});
                 }}),
      // The controller can die between a write and the news of it.
      disk_(world_, [this](crmd::Event event) { post(std::move(event), 200us); }) {}

std::vector<crmd::ConfiguredNode> ControllerDaemon::node_list() const {
  std::vector<crmd::ConfiguredNode> nodes;
  nodes.reserve(machine_.site().nodes.size());
  for (const cluster::ConfiguredNode& node : machine_.site().nodes) {
    nodes.push_back({node.number, node.name, node.votes});
  }
  return nodes;
}

void ControllerDaemon::nodes_changed() {
  post(event::NodesConfigured{node_list()}, world_.extra().between(100us, 20ms));
}

void ControllerDaemon::start() {
  process_.begin();
  controller_ = std::make_unique<crmd::Controller>(&built_schemas());
  history_ = std::make_unique<ControllerHistory>(machine_, *controller_);
  views_ = {};
  configuration_ = {-1, -1, 0};
  event::Started started;
  started.self = machine_.number();
  started.incarnation = machine_.incarnation();
  started.process = process_.id();
  started.transition_uuid = base::cat("simulated-", process_.id() % 1000000007);
  started.nodes = node_list();
  started.watchdog = machine_.watchdog();
  started.capacity.processors = machine_.number().value();
  started.stored = disk_.load();
  started.checkpoint = std::exchange(checkpoint_, {});
  started.handover = std::exchange(handover_, {});
  started.respawned = std::exchange(respawned_, true);
  started.claims = claims_;
  link_.join(machine_.number(), GroupName::kControllers);
  step(std::move(started));
  disk_.list_conflicts(true);
  connect_executor();
  connect_fencer();
}

void ControllerDaemon::end(cluster::LeaveReason reason) {
  if (!process_.alive()) return;
  process_.end();
  link_.leave(reason);
  machine_.site().recorders.controller_ended(machine_.name(),
                                             history::Time(machine_.clock().wall()),
                                             reason == cluster::LeaveReason::kLeft);
  if (machine_.equipment() != nullptr) machine_.equipment()->on_cib_changed();
  disk_.end_process();
  timers_.clear();
  cancels_.clear();
  fencings_.clear();
  links_.clear();
  fencer_ = 0;
  // The executor first takes the requests that are on their way.
  if (std::exchange(executor_, 0) == 0) return;
  machine_.executor().process().later(50us, [this] { machine_.executor().disconnect(); });
}

void ControllerDaemon::post(crmd::Event event, Microseconds delay) {
  process_.later(delay, [this, event = std::move(event)] { step(event); });
}

void ControllerDaemon::step(const crmd::Event& event) {
  const std::uint64_t id = process_.id();
  if (id == 0) return;
  if (std::holds_alternative<event::ViewChanged>(event)) {
    generation_brought_ = controller_->generation();
  }
  const auto* delivered = std::get_if<event::Delivered>(&event);
  if (delivered != nullptr && controller_->synchronized()) {
    note_late_result(machine_, controller_->document().root(), *delivered);
  }
  const bool is_blank = !std::holds_alternative<event::Started>(event) &&
                        !controller_->synchronized() &&
                        !has_records(controller_->document().root());
  const Clock& clock = machine_.clock();
  const crmd::Now now{clock.steady(), clock.wall(), 0};
  history_->begin_step(event, now);
  bool changes_attributes = false;
  bool requests_plan = false;
  for (crmd::Effect& effect : controller_->step(event, now)) {
    const auto* notice = std::get_if<effect::NotifyCib>(&effect);
    changes_attributes |=
        notice != nullptr && notice->patchset.find("transient_attributes") != std::string::npos;
    requests_plan |= std::holds_alternative<effect::Plan>(effect);
    if (process_.may_continue(id)) {
      carry_out(effect);
    } else if (const auto* record = std::get_if<effect::Record>(&effect)) {
      history_->lose(*record);
    }
  }
  if (process_.id() == id) history_->end_step();
  if (changes_attributes && !requests_plan && controller_->coordinator() == machine_.number()) {
    check_skipped_plan(now);
  }
  if (is_blank && controller_->synchronized()) {
    note_early_results(machine_, controller_->document().root());
  }
  follow_configuration();
}

void ControllerDaemon::check_skipped_plan(const crmd::Now& now) {
  if (machine_.site().blueprint.hostile || machine_.site().blueprint.witness) return;
  cib_model::ReadOptions reading;
  reading.now = std::chrono::duration_cast<std::chrono::seconds>(now.wall).count();
  reading.explicit_now = true;
  const std::string problem = compare_skipped_plan(controller_->document().root(), reading);
  if (!problem.empty()) world_.violate(machine_.name(), ": ", problem);
}

void ControllerDaemon::follow_configuration() {
  const cib::Version version = controller_->document().version();
  const std::tuple<int, int, std::uint64_t> now(version.admin_epoch, version.epoch,
                                                controller_->replaced_configurations());
  if (std::exchange(configuration_, now) != now) machine_.fencer().read_configuration();
}

void ControllerDaemon::carry_out(crmd::Effect& effect) {
  Surroundings& surroundings = machine_.site().surroundings;
  if (auto* message = std::get_if<effect::Multicast>(&effect)) {
    multicast(std::move(message->bytes));
  } else if (const auto* executed = std::get_if<effect::Execute>(&effect)) {
    execute(*executed);
  } else if (const auto* cancelled = std::get_if<effect::CancelOperation>(&effect)) {
    cancel(*cancelled);
  } else if (const auto* forgotten = std::get_if<effect::ForgetResource>(&effect)) {
    forget(*forgotten);
  } else if (const auto* release = std::get_if<effect::ReleaseResult>(&effect)) {
    ask_executor({}, [receipt = release->receipt](ExecutorDaemon& to) { to.release(receipt); });
  } else if (auto* write = std::get_if<effect::Persist>(&effect)) {
    disk_.persist(std::move(*write));
  } else if (const auto* timer = std::get_if<effect::ArmTimer>(&effect)) {
    arm(*timer);
  } else if (const auto* disarmed = std::get_if<effect::CancelTimer>(&effect)) {
    timers_.erase(disarmed->timer);
  } else if (const auto* fence = std::get_if<effect::Fence>(&effect)) {
    surroundings.fencing_requested(machine_, *fence);
    fencings_[fence->token] = *fence;
    ask_fencer(*fence);
  } else if (const auto* wanted = std::get_if<effect::Plan>(&effect)) {
    plan(*wanted);
  } else if (const auto* reply = std::get_if<effect::ReplyCib>(&effect)) {
    surroundings.replied(machine_, *reply);
  } else if (const auto* log = std::get_if<effect::Log>(&effect)) {
    world_.trace(machine_.name(), ": ", log->message);
  } else if (auto* conflict = std::get_if<effect::KeepConflict>(&effect)) {
    surroundings.conflict_found(machine_, conflict->text);
    disk_.keep_conflict(std::move(conflict->text));
  } else if (const auto* checkpoint = std::get_if<effect::Checkpoint>(&effect)) {
    change_checkpoint(*checkpoint);
  } else if (auto* handover = std::get_if<effect::Handover>(&effect)) {
    handover_ = std::move(handover->record);
  } else if (auto* claims = std::get_if<effect::SaveClaims>(&effect)) {
    save_claims(std::move(*claims));
  } else if (const auto* alert = std::get_if<effect::Alert>(&effect)) {
    const auto* const news = std::get_if<crmd::ConfigurationAlert>(&alert->event);
    if (news != nullptr && news->task == "interlock-refusal") surroundings.interlock_refused();
  } else if (const auto* record = std::get_if<effect::Record>(&effect)) {
    history_->record(*record);
  } else if (const auto* notice = std::get_if<effect::NotifyCib>(&effect)) {
    history_->note_patch(notice->patchset);
    if (machine_.equipment() != nullptr) machine_.equipment()->on_cib_changed();
  } else if (const auto* exit = std::get_if<effect::Exit>(&effect)) {
    machine_.controller_exits(*exit);
  }
}

void ControllerDaemon::multicast(std::string bytes) {
  if (controller_->coordinator() == machine_.number()) {
    machine_.site().audit.note_coordinator(process_.began_at());
    const base::Result<crmd::Message> message = crmd::decode(bytes);
    if (const auto* order = message ? std::get_if<crmd::message::Execute>(&*message) : nullptr) {
      Audit::Sender sender{.node = machine_.number(),
                           .since = process_.began_at(),
                           .quorate = controller_->quorate(),
                           .cib = controller_->document().root()};
      for (const auto& [token, fence] : fencings_) {
        if (fence.action != "on") sender.fences.insert(fence.target);
      }
      machine_.site().audit.operation_sent(sender, order->operation);
    }
  }
  link_.multicast(std::move(bytes));
}

void ControllerDaemon::plan(const effect::Plan& order) {
  machine_.site().surroundings.plan_requested(machine_, order.id);
  cib_model::ReadOptions reading;
  reading.now = order.now;
  reading.utc_offset = order.utc_offset;
  reading.explicit_now = true;
  base::Result<model::Snapshot> snapshot =
      cib_model::read_snapshot(controller_->document().root(), reading);
  if (!snapshot) {
    world_.violate(machine_.name(), " cannot plan: ", snapshot.error().message);
    return;
  }
  snapshot->limited_status = order.limited_status;
  snapshot->failure_times = order.failure_times;
  history_->maker().note_plan_request();
  crmd::CalculatedPlan plan = crmd::calculate_plan(*snapshot);
  machine_.site().surroundings.plan_made(machine_, plan.graph);
  if (world_.verbose()) {
    std::string text = base::cat(machine_.name(), " plans ", order.id.value(), ":");
    for (const model::Synapse& synapse : plan.graph.synapses) {
      text += base::cat(" ", synapse.action.key, "@", synapse.action.node);
    }
    world_.show(text);
  }
  process_.later(world_.between(500us, 20ms), [this, id = order.id, plan = std::move(plan)] {
    history_->maker().note_steps(plan.steps, plan.waiting);
    step(event::PlanReady{id, plan.graph});
  });
}

void ControllerDaemon::arm(const effect::ArmTimer& order) {
  timers_[order.timer] = ++timer_count_;
  process_.later(order.delay, [this, timer = order.timer, serial = timer_count_] {
    const auto armed = timers_.find(timer);
    if (armed == timers_.end() || armed->second != serial) return;
    timers_.erase(armed);
    step(event::TimerFired{timer});
  });
}

void ControllerDaemon::change_checkpoint(const effect::Checkpoint& order) {
  if (order.action != effect::Checkpoint::Action::kAppend) checkpoint_.clear();
  if (order.action != effect::Checkpoint::Action::kDiscard) checkpoint_.push_back(order.record);
}

void ControllerDaemon::save_claims(effect::SaveClaims order) {
  if (order.replaces) claims_.clear();
  claims_.push_back(std::move(order.record));
}

void ControllerDaemon::set_score(const std::string& primitive, std::optional<int> score) {
  set_attribute(base::cat("master-", primitive), score ? std::to_string(*score) : "");
}

void ControllerDaemon::set_attribute(const std::string& name, const std::string& value) {
  if (!process_.alive()) return;
  crmd::AttributeRequest request;
  request.name = name;
  if (!value.empty()) request.value = value;
  post(event::AttributeCall{std::move(request)});
}

}  // namespace systole::simulation
