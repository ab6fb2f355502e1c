#include "tests/simulation/witness/mirror_agent.h"

#include <utility>

#include "lib/model/records.h"

namespace systole::simulation {

using model::ExitCode;

MirrorAgent::MirrorAgent(Room& room, std::size_t side, DrbdModel& drbd, GuardDaemon& guard)
    : room_(room),
      world_(room.world),
      machine_(room.machine(side)),
      side_(side),
      drbd_(drbd),
      device_(drbd.at(side)),
      guard_(guard),
      settings_{.primitive = drbd.name() + "-drbd",
                .node = machine_.name(),
                .peer = room.machine(1 - side).name()},
      watcher_(world_) {
  device_.on_change = [this] { wake(); };
  device_.ask_handler = [this] {
    ensure_watcher();
    return step(mirror::Request::kWriteAlone);
  };
}

Task MirrorAgent::take_snapshot() {
  return [this, disk = drbd_.take_snapshot(side_), count = count_] {
    drbd_.restore(side_, disk);
    count_ = count;
  };
}

void MirrorAgent::read_cib(xml::Element root, const mirror::FencingFacts& facts) {
  has_cib_ = static_cast<bool>(root);
  if (!root) {
    cluster_.peer_node = mirror::PeerNode::kAbsent;
    cluster_.peer.reset();
    cluster_.is_in_maintenance = true;
    return;
  }
  shown_.clear();
  for (const auto& [name, value] : mirror::transient_attributes(root, settings_.node))
    shown_.emplace(name, value);
  const mirror::ClusterFacts read = mirror::read_cluster(root, drbd_.name(), settings_, facts);
  if (std::exchange(cluster_, read) != read) wake();
}

std::optional<ExitCode> MirrorAgent::act(const executor::Operation& operation,
                                         Microseconds elapsed) {
  const std::string& action = operation.action;
  if (action == "stop") return stop();
  if (action == "start") return start(elapsed);
  if (!device_.is_up) return ExitCode::kNotRunning;
  ensure_watcher();
  if (action == "promote") return promote(elapsed > operation.timeout / 4);
  if (action == "monitor" && device_.state.is_primary) return ExitCode::kRunningPromoted;
  if (action == "demote" && !drbd_.demote(side_)) return std::nullopt;
  return ExitCode::kOk;
}

std::optional<ExitCode> MirrorAgent::start(Microseconds elapsed) {
  if (!device_.is_up) has_tried_to_connect_ = false;
  drbd_.up(side_);
  ensure_watcher();
  step();
  if (!is_published_ && elapsed < 10s) return std::nullopt;
  if (!std::exchange(has_tried_to_connect_, true) && device_.has_disk() &&
      step(mirror::Request::kConnect) == mirror::Answer::kYes) {
    drbd_.run(side_, mirror::Job::kConnect);
    wake();
    return std::nullopt;
  }
  if (device_.state.link == mirror::Link::kConnecting && elapsed < 5s) return std::nullopt;
  return ExitCode::kOk;
}

std::optional<ExitCode> MirrorAgent::promote(bool is_late) {
  if (device_.state.is_primary) return ExitCode::kOk;
  const mirror::Answer answer = step(mirror::Request::kPromote);
  if (answer == mirror::Answer::kYes && drbd_.promote(side_)) return ExitCode::kOk;
  if (answer != mirror::Answer::kNo && !is_late) return std::nullopt;
  room_.note(side_, "refused promotions");
  return ExitCode::kGenericError;
}

std::optional<ExitCode> MirrorAgent::stop() {
  step(mirror::Request::kPause);
  if (!drbd_.down(side_)) return std::nullopt;
  watcher_.end();
  sent_.clear();
  publish({.message = {.has_stopped = true}});
  return ExitCode::kOk;
}

void MirrorAgent::ensure_watcher() {
  if (watcher_.alive()) return;
  watcher_.begin();
  copy_ = std::make_unique<mirror::Copy>(base::cat(side_, "-", watcher_.lives()),
                                         mirror::VerifyRecord());
  if (!has_cib_) cluster_ = {};
  device_.events = {};
  sent_.clear();
  question_ = mirror::GuardQuestion::kNone;
  peer_count_.reset();
  next_exchange_ = {};
  is_job_running_ = is_storing_ = was_invalidated_ = false;
  tick();
}

void MirrorAgent::tick() {
  watcher_.later(1s, [this] { tick(); });
  step();
}

void MirrorAgent::wake() {
  watcher_.later(world_.between(100us, 10ms), [this] { step(); });
}

mirror::WitnessFacts MirrorAgent::ask_guard() {
  const model::GuardRequest request = question_ == mirror::GuardQuestion::kOverride
                                          ? model::GuardRequest::kOverride
                                          : model::GuardRequest::kWriteAlone;
  const bool permits =
      question_ != mirror::GuardQuestion::kNone && guard_.ask(request, drbd_.name());
  return {.is_used = true,
          .is_listed = guard_.board().report.is_listed(drbd_.name()),
          .permits = permits};
}

mirror::WriteCounts MirrorAgent::exchange_counts(bool is_urgent) {
  if (cluster_.peer_node != mirror::PeerNode::kOnline) {
    peer_count_.reset();
    next_exchange_ = {};
  } else if (is_urgent || world_.now() >= next_exchange_ || device_.published_count != count_) {
    next_exchange_ = world_.now() + 2s;
    device_.published_count = count_;
    if (room_.nodes_can_talk()) peer_count_ = drbd_.at(1 - side_).published_count;
  }
  return {count_, peer_count_};
}

mirror::Answer MirrorAgent::step(mirror::Request request) {
  if (!watcher_.alive() || watcher_.hangs()) return mirror::Answer::kWait;
  const mirror::Observation seen{.now = machine_.clock().steady(),
                                 .drbd = device_.state,
                                 .events = std::exchange(device_.events, {}),
                                 .cluster = cluster_,
                                 .activity = {.writes = device_.writes},
                                 .is_job_running = is_job_running_,
                                 .was_invalidated = std::exchange(was_invalidated_, false),
                                 .witness = ask_guard(),
                                 .counts = exchange_counts(request == mirror::Request::kConnect ||
                                                           request == mirror::Request::kPromote)};
  const mirror::Decision decision = copy_->step(seen, {}, request);
  if (std::exchange(question_, decision.question) != decision.question &&
      question_ != mirror::GuardQuestion::kNone)
    wake();
  publish(decision);
  store_count(decision.count);
  if (decision.job != mirror::Job::kNone) {
    is_job_running_ = true;
    watcher_.later(world_.between(5ms, 200ms), [this, job = decision.job] {
      is_job_running_ = false;
      if (drbd_.run(side_, job) && job == mirror::Job::kInvalidate) was_invalidated_ = true;
    });
  }
  return decision.answer;
}

void MirrorAgent::store_count(const std::optional<mirror::WriteCount>& wanted) {
  const Room::Place& place = room_.places.at(side_);
  if (!wanted || wanted == count_ || room_.has(place.var_full) || room_.has(place.var_read_only) ||
      std::exchange(is_storing_, true))
    return;
  watcher_.later(room_.rest_of(place.var_stalled) + world_.between(1ms, 50ms), [this, wanted] {
    count_ = wanted;
    is_storing_ = false;
  });
}

void MirrorAgent::publish(const mirror::Decision& decision) {
  state_ = decision.state;
  is_published_ = has_cib_;
  if (!has_cib_) return;
  set_attribute(base::cat(mirror::kPeerMessagePrefix, drbd_.name()), to_text(decision.message));
  set_attribute("master-" + settings_.primitive,
                decision.can_serve ? std::string(mirror::kPromotionScore) : "");
  set_attribute(base::cat(model::kMirrorAttributePrefix, drbd_.name()), decision.state);
  if (!decision.wants_fencing && !sent_.contains("terminate")) return;
  set_attribute("terminate", decision.wants_fencing ? "true" : "");
  if (is_published_ && !decision.wants_fencing) sent_.erase("terminate");
}

void MirrorAgent::set_attribute(const std::string& name, const std::string& value) {
  const bool is_shown = shown_[name] == value;
  is_published_ = is_published_ && is_shown;
  const auto sent = sent_.find(name);
  if (sent != sent_.end() && sent->second.value == value &&
      (is_shown || world_.now() - sent->second.at < 3s))
    return;
  sent_[name] = {value, world_.now()};
  world_.trace(settings_.node, " sets ", name, "=", value);
  machine_.daemon().set_attribute(name, value);
}

}  // namespace systole::simulation
