#include "crmd/shell/shell.h"

#include <algorithm>
#include <chrono>
#include <ctime>
#include <filesystem>
#include <utility>

#include "crmd/core/membership/shutdown.h"
#include "crmd/core/operations/remote_nodes.h"
#include "crmd/shell/adapters/alert_calls.h"
#include "crmd/shell/adapters/plan_calculation.h"
#include "crmd/shell/identity.h"
#include "crmd/shell/start_state.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/cib/document.h"
#include "lib/cluster/cmap.h"
#include "lib/daemon/activity_marker.h"
#include "lib/daemon/demand_file.h"
#include "lib/daemon/environment.h"
#include "lib/daemon/own_node.h"
#include "lib/daemon/reset_demand.h"
#include "lib/history/paths.h"
#include "lib/process/processor.h"

namespace systole::crmd {

using base::EndCode;
using base::log;
using base::LogLevel;
using base::Result;

namespace {

// What clients may have on its way to the group: less than half of what it lets wait, so that what
// the controllers tell each other always has room, and less than one message may have.
constexpr std::size_t kClientBytesMax = std::size_t{120} << 20;
constexpr Milliseconds kGoodbyeTime = std::chrono::seconds(10);

std::int64_t wall_clock_seconds() {
  return std::chrono::duration_cast<std::chrono::seconds>(
             std::chrono::system_clock::now().time_since_epoch())
      .count();
}

Capacity own_capacity() {
  const std::string text = daemon::environment("PCMK_node_action_limit");
  const auto limit = base::parse_integer<std::uint32_t>(text);
  if (!limit && !text.empty()) {
    log(LogLevel::kWarning, "PCMK_node_action_limit is '", text, "', which is no count, ignoring");
  }
  return {.processors = process::processor_count(), .action_limit = limit.value_or(0)};
}

EndCode end_code_of(effect::After after) {
  switch (after) {
    case effect::After::kEnd:
      return EndCode::kOk;
    case effect::After::kRestart:
      return EndCode::kError;
    case effect::After::kStayDown:
      return EndCode::kFatal;
    case effect::After::kReset:
      return EndCode::kPanic;
  }
  return EndCode::kError;
}

}  // namespace

Shell::Shell(daemon::EventLoop& loop, std::unique_ptr<cluster::Cluster> cluster, Settings settings)
    : loop_(loop),
      settings_(std::move(settings)),
      schemas_(cib::Schemas::default_directory()),
      controller_(&schemas_),
      cluster_(
          std::move(cluster), [this](Event event) { deliver(std::move(event)); },
          [this](const base::Error& error) {
            log(LogLevel::kCritical,
                "Corosync is gone, nothing can be done on this node: ", error.message);
            stop(EndCode::kDisconnected);
          }),
      context_{.loop = loop,
               .controller = controller_,
               .self = cluster_.cluster().local_node(),
               .self_name = cluster_.cluster().local_name(),
               .deliver = [this](Event event) { deliver(std::move(event)); },
               .new_token = [this] { return CallToken(++last_token_); },
               .has_room =
                   [this](std::size_t bytes) {
                     return cluster_.waiting_bytes() + bytes <= kClientBytesMax;
                   },
               .remote_login = settings_.remote_login},
      history_(loop, controller_, context_.self, context_.self_name),
      timers_(loop, [this](TimerId timer) { deliver(event::TimerFired{timer}); }),
      persistence_(loop, settings_.cib,
                   [this](event::Persisted done) { deliver(std::move(done)); }),
      checkpoint_(settings_.run + "/systole-checkpoint"),
      handover_(settings_.run + "/systole-handover"),
      claims_(settings_.run + "/systole-claims", CheckpointFile::AfterError::kEmptyFile),
      planner_(
          loop, settings_.plan_inputs,
          [this](const model::Snapshot& snapshot) { return calculate(snapshot); },
          [this](const event::PlanReady& plan) { deliver(plan); }),
      agents_(loop),
      executor_(loop, {context_.self_name, std::to_string(context_.self.value())}, agents_,
                [this](Event event) { deliver(std::move(event)); }),
      remotes_(
          loop, agents_, [this](Event event) { deliver(std::move(event)); },
          [this](const std::string& node) {
            return is_in_maintenance(controller_.document().root(), node);
          }),
      fencer_(
          loop, [this](Event event) { deliver(std::move(event)); },
          [this](const model::FenceTest& test) { history_.record(test); }),
      leftovers_({.loop = loop,
                  .controller = controller_,
                  .self = context_.self,
                  .deliver = [this](Event event) { deliver(std::move(event)); }}),
      carriers_({.loop = loop,
                 .controller = controller_,
                 .cluster = cluster_.cluster(),
                 .marker_folder = settings_.run,
                 .deliver = [this](Event event) { deliver(std::move(event)); }}),
      host_({.loop = loop,
             .controller = controller_,
             .node_id = std::to_string(context_.self.value()),
             .marker_folder = settings_.run,
             .lasting_folder = std::filesystem::path(settings_.cib).parent_path(),
             .deliver = [this](Event event) { deliver(std::move(event)); }}),
      warnings_({.loop = loop,
                 .controller = controller_,
                 .history = history_,
                 .cluster = cluster_.cluster(),
                 .folders = {settings_.cib, history::Paths().folder},
                 .run = settings_.run,
                 .deliver = [this](Event event) { deliver(std::move(event)); },
                 .alert = [this](const LinkAlert& alert) { alert_of_link(alert); }}),
      problems_(
          {.loop = loop,
           .controller = controller_,
           .self = context_.self,
           .file = settings_.cib + "/announced-problems",
           .deliver = [this](Event event) { deliver(std::move(event)); },
           .alert = [this](const ConfigurationAlert& alert) { send_alert(alert); },
           .record = [this](history::Notice notice) { history_.record(std::move(notice)); }}) {}

Shell::~Shell() = default;

Result<event::Started> Shell::make_started() {
  event::Started started;
  started.self = context_.self;
  started.cluster_name = cluster_.cluster().name();
  started.nodes = cluster_.nodes();
  started.watchdog = daemon::watchdog_time();
  started.capacity = own_capacity();
  auto incarnation = uptime_token(settings_.run + "/systole-uptime");
  if (!incarnation) return incarnation.error();
  started.incarnation = *incarnation;
  auto process = random_number();
  if (!process) return process.error();
  started.process = *process;
  auto uuid = random_uuid();
  if (!uuid) return uuid.error();
  started.transition_uuid = *uuid;
  auto loaded = persistence_.load();
  if (!loaded) return loaded.error();
  for (const std::string& problem : loaded->problems) log(LogLevel::kError, problem);
  started.stored = std::move(loaded->stored);
  if (!started.stored) {
    log(LogLevel::kNotice, "There is no CIB in ", settings_.cib, ", beginning with an empty one");
  }
  started.protocol = settings_.protocol;
  // After any other kind of start, the resources may have been unsupervised for a long time.
  auto records = checkpoint_.take();
  if (!records) log(LogLevel::kWarning, records.error().message, ", ignoring");
  if (records && settings_.respawned) started.checkpoint = std::move(*records);
  auto handover = handover_.take();
  if (!handover) log(LogLevel::kWarning, handover.error().message, ", ignoring");
  if (handover && !handover->empty()) started.handover = std::move(handover->front());
  started.respawned = settings_.respawned;
  auto claims = claims_.read();
  if (!claims) log(LogLevel::kWarning, claims.error().message, "; all resources will be probed");
  started.claims = claims ? std::move(*claims) : std::vector<std::string>(1);
  return started;
}

Result<void> Shell::start() {
  if (auto installed = schemas_.check_installation(); !installed) return installed;
  auto started = make_started();
  if (!started) return started.error();
  if (settings_.records_history) history_.start(settings_.run);
  deliver(std::move(*started));
  if (end_code_ != EndCode::kOk) {
    return {base::Errc::kUnsupported, base::cat("it cannot use the CIB in ", settings_.cib)};
  }
  persistence_.watch_conflicts([this](event::ConflictsListed list) { deliver(std::move(list)); });
  auto cib = CibEndpoint::start(context_, [this](bool follows) { fencer_.report_sbd(follows); });
  if (!cib) return cib.error();
  cib_endpoint_ = std::move(*cib);
  cib_endpoint_->follow_ports();
  auto attributes = AttributeEndpoint::start(context_);
  if (!attributes) return attributes.error();
  attribute_endpoint_ = std::move(*attributes);
  auto scheduler = SchedulerEndpoint::start(context_, planner_, wall_clock_seconds);
  if (!scheduler) return scheduler.error();
  scheduler_endpoint_ = std::move(*scheduler);
  if (auto joined = cluster_.start(); !joined) return joined;
  executor_.start();
  fencer_.start();
  warnings_.start();
  problems_.start();
  carriers_.note_change();
  host_.note_change();
  return {};
}

model::TransitionGraph Shell::calculate(const model::Snapshot& snapshot) {
  CalculatedPlan plan = calculate_plan(snapshot);
  // The planner posts the graph next, from this thread, so no other plan's steps come in between.
  loop_.post([this, steps = std::move(plan.steps), waiting = std::move(plan.waiting)]() mutable {
    history_.note_steps(std::move(steps), std::move(waiting));
  });
  return std::move(plan.graph);
}

void Shell::request_stop() {
  if (stopping_ && daemon::watchdog_time() > Milliseconds::zero()) {
    log(LogLevel::kWarning,
        "Received a second stop request during the shutdown; sbd would reset this node if the "
        "controller exited now, ignoring");
    return;
  }
  if (stopping_) {
    log(LogLevel::kWarning,
        "Asked again to stop: ending without waiting for this node's resources");
    stop(EndCode::kOk);
    return;
  }
  stopping_ = true;
  deliver(event::ShutdownRequested{});
}

Now Shell::now() const {
  using std::chrono::duration_cast;
  Now now;
  now.steady = duration_cast<Milliseconds>(std::chrono::steady_clock::now().time_since_epoch());
  const auto wall = std::chrono::system_clock::now();
  now.wall = duration_cast<Milliseconds>(wall.time_since_epoch());
  const std::time_t seconds = std::chrono::system_clock::to_time_t(wall);
  std::tm local{};
  if (localtime_r(&seconds, &local) != nullptr) {
    now.utc_offset = static_cast<std::int32_t>(local.tm_gmtoff);
  }
  return now;
}

void Shell::deliver(Event event) {
  events_.push_back(std::move(event));
  if (stepping_) return;
  stepping_ = true;
  while (!events_.empty()) {
    const Event next = std::move(events_.front());
    events_.pop_front();
    const Now moment = now();
    history_.begin_step(moment);
    if (const auto* fencing = std::get_if<event::FenceObserved>(&next)) history_.record(*fencing);
    for (Effect& effect : controller_.step(next, moment)) {
      std::visit([this](auto& each) { carry_out(std::move(each)); }, effect);
    }
    history_.end_step();
    if (cib_endpoint_) cib_endpoint_->follow_ports();
    open_when_ready();
    take_start_state();
  }
  stepping_ = false;
}

/// The endpoint that tells clients that the node is ready opens once it is.
void Shell::open_when_ready() {
  if (controller_endpoint_ || !scheduler_endpoint_ || !controller_.synchronized()) return;
  auto endpoint = ControllerEndpoint::start(context_, wall_clock_seconds);
  if (!endpoint) {
    log(LogLevel::kCritical, endpoint.error().message);
    stop(EndCode::kError);
    return;
  }
  controller_endpoint_ = std::move(*endpoint);
  log(LogLevel::kNotice, "This node, ", context_.self_name, " (", context_.self.value(),
      "), is part of the cluster");
  if (controller_.resumes_alone() && !controller_.quorate()) resume_alone();
}

/// A restart of Corosync begins its wait for all nodes anew (votequorum(5)).
void Shell::resume_alone() {
  log(LogLevel::kNotice, "The other nodes were down before this restart; not waiting for them");
  const auto map = cluster::Cmap::open(Milliseconds::zero());
  const auto done = map ? (*map)->set_byte("quorum.cancel_wait_for_all", 1) : map.error();
  if (!done) log(LogLevel::kWarning, "Corosync still waits for all nodes: ", done.error().message);
}

/// The start state does not count as a user's change, so a node that has yet to join can replace
/// it with its newer configuration. It is therefore set again until all nodes have joined.
void Shell::take_start_state() {
  if (settings_.start_state.empty() || !controller_.synchronized() || !controller_.quorate())
    return;
  const std::uint64_t replaced = controller_.replaced_configurations();
  if (std::exchange(start_state_set_at_, replaced) != replaced) {
    auto request = start_state_request(settings_.start_state, context_.self, context_.self_name);
    if (request) events_.push_back(event::CibCall{CallToken(), std::move(*request)});
  }
  const std::vector<NodeView> nodes = controller_.nodes();
  if (std::all_of(nodes.begin(), nodes.end(),
                  [](const NodeView& node) { return node.controller; })) {
    settings_.start_state.clear();
  }
}

void Shell::stop(EndCode code) {
  end_code_ = code;
  loop_.stop();
}

void Shell::carry_out(effect::Multicast effect) {
  if (auto sent = cluster_.multicast(std::move(effect.bytes)); !sent) {
    // A message that is lost here would let this replica fall behind unnoticed.
    log(LogLevel::kCritical,
        "A message to the other controllers cannot be sent: ", sent.error().message);
    stop(EndCode::kError);
  }
}

void Shell::carry_out(const effect::ReplyCib& effect) {
  if (cib_endpoint_) cib_endpoint_->reply(effect);
}

void Shell::carry_out(const effect::ReplyAttributes& effect) {
  if (attribute_endpoint_) attribute_endpoint_->reply(effect);
}

void Shell::carry_out(const effect::ReplyResource& effect) {
  if (controller_endpoint_) controller_endpoint_->reply(effect);
}

void Shell::carry_out(const effect::ReplyPing& effect) {
  if (attribute_endpoint_) attribute_endpoint_->reply(effect);
  if (controller_endpoint_) controller_endpoint_->reply(effect);
}

void Shell::carry_out(const effect::NotifyCib& effect) {
  if (cib_endpoint_) cib_endpoint_->notify(effect);
  history_.note_patch(effect.patchset);
  warnings_.note_change();
  problems_.note_change(effect.patchset);
  leftovers_.note_change();
  carriers_.note_change();
  host_.note_change();
  for (event::AttributeCall& call : reach_.note_change(
           controller_.document().root(), std::to_string(context_.self.value()), effect.patchset)) {
    deliver(std::move(call));
  }
}

void Shell::carry_out(const effect::ArmTimer& effect) {
  timers_.arm(effect.timer, effect.delay);
}

void Shell::carry_out(const effect::CancelTimer& effect) {
  timers_.cancel(effect.timer);
}

ExecutorAdapter* Shell::executor_of(const std::string& remote) {
  return remote.empty() ? &executor_ : remotes_.executor(remote);
}

void Shell::carry_out(const effect::Execute& effect) {
  if (is_connection(effect.operation)) {
    remotes_.execute(effect.operation);
    return;
  }
  if (effect.remote.empty()) remotes_.release(effect.operation.resource);
  if (ExecutorAdapter* executor = executor_of(effect.remote))
    executor->execute(host_.with_group_facts(effect.operation));
}

void Shell::carry_out(const effect::CancelOperation& effect) {
  if (remotes_.cancel(effect)) return;
  if (ExecutorAdapter* executor = executor_of(effect.remote)) executor->cancel(effect);
}

void Shell::carry_out(const effect::ForgetResource& effect) {
  if (remotes_.forget(effect.resource)) return;
  if (ExecutorAdapter* executor = executor_of(effect.remote)) executor->forget(effect.resource);
}

void Shell::carry_out(const effect::ReleaseResult& effect) {
  executor_.release(effect.receipt);
}

void Shell::carry_out(const effect::Fence& effect) {
  fencer_.fence(effect, controller_.document().root());
}

void Shell::carry_out(effect::Persist effect) {
  persistence_.persist(std::move(effect));
}

void Shell::carry_out(effect::KeepConflict effect) {
  persistence_.keep_conflict(std::move(effect));
}

void Shell::carry_out(const effect::Checkpoint& effect) {
  if (auto written = checkpoint_.apply(effect); !written) {
    log(LogLevel::kWarning, "The cluster status would not survive a restart of the controller: ",
        written.error().message);
  }
}

void Shell::carry_out(const effect::Handover& effect) {
  using Action = effect::Checkpoint::Action;
  const Action action = effect.record.empty() ? Action::kDiscard : Action::kReplace;
  if (auto written = handover_.apply({action, effect.record}); !written) {
    log(LogLevel::kWarning,
        "Tickets and cleanly stopped nodes would be forgotten if all controllers restarted: ",
        written.error().message);
  }
}

void Shell::carry_out(effect::SaveClaims effect) {
  using Action = effect::Checkpoint::Action;
  const Action action = effect.replaces ? Action::kReplace : Action::kAppend;
  if (auto written = claims_.apply({action, std::move(effect.record)}); !written) {
    log(LogLevel::kWarning, "All resources would be probed after a restart of the controller: ",
        written.error().message);
  }
}

void Shell::carry_out(const effect::Plan& effect) {
  history_.note_plan_request();
  planner_.plan(effect, controller_.document().root());
}

void Shell::carry_out(const effect::Alert& effect) {
  if (const auto* alert = std::get_if<ConfigurationAlert>(&effect.event)) history_.record(*alert);
  send_alert(effect.event);
}

void Shell::send_alert(const AlertEvent& event) {
  for (client::AlertRequest& call :
       alert_calls(controller_.document().root(), event, alert_time_now())) {
    executor_.alert(std::move(call));
  }
}

void Shell::alert_of_link(const LinkAlert& alert) {
  for (client::AlertRequest& call :
       link_alert_calls(controller_.document().root(), alert, alert_time_now())) {
    executor_.alert(std::move(call));
  }
}

void Shell::carry_out(const effect::Exit& effect) {
  if (effect.after == effect::After::kReset) {
    // First of all: the message below may take a disk, and so may the end of this process.
    if (auto demanded = daemon::demand_reset(settings_.run, effect.reason); !demanded) {
      log(LogLevel::kCritical, demanded.error().message);
    }
  }
  if (effect.after != effect::After::kReset &&
      has_leave_order(controller_.document().root(), context_.self)) {
    const auto cleared = daemon::clear_activity_marker(settings_.run);
    if (!cleared) log(LogLevel::kError, cleared.error().message);
    // sbd stops watching after a clean shutdown, so it would not end what was kept in maintenance.
    if (controller_.keeps_services()) fencer_.report_sbd(false);
  }
  if (effect.after == effect::After::kStayDown) {
    const auto left =
        daemon::leave_demand(settings_.run, daemon::kStayDownDemandName, effect.reason);
    if (!left) log(LogLevel::kError, left.error().message);
  }
  const bool asked_for = effect.after == effect::After::kEnd;
  log(asked_for ? LogLevel::kNotice : LogLevel::kCritical, "Leaving the cluster: ", effect.reason);
  // A node that is reset has stopped nothing: its end must not look like a good one.
  if (effect.after == effect::After::kReset) return stop(end_code_of(effect.after));
  const bool says_goodbye = has_leave_order(controller_.document().root(), context_.self);
  leave_when_heard(end_code_of(effect.after),
                   now().steady + (says_goodbye ? kGoodbyeTime : Milliseconds::zero()));
}

/// A node whose goodbye is lost would be fenced, and Corosync takes no message while a ring forms.
void Shell::leave_when_heard(EndCode code, Milliseconds deadline) {
  if (now().steady < deadline && cluster_.waiting_bytes() != 0) {
    goodbye_ = loop_.call_after(Milliseconds(5),
                                [this, code, deadline] { leave_when_heard(code, deadline); });
    return;
  }
  cluster_.leave();
  stop(code);
}

void Shell::carry_out(const effect::Log& effect) {
  log(effect.level, effect.message);
}

void Shell::carry_out(effect::Record effect) {
  history_.record(std::move(effect));
}

}  // namespace systole::crmd
