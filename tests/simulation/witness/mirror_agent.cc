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
  return [this, disk = drbd_.take_snapshot(side_), was_marked = is_marked_] {
    drbd_.restore(side_, disk);
    is_marked_ = was_marked;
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
  if (action == "start") drbd_.up(side_);
  if (!device_.is_up) return ExitCode::kNotRunning;
  ensure_watcher();
  if (action == "promote") return promote(elapsed > operation.timeout / 4);
  if (action == "monitor" && device_.state.is_primary) return ExitCode::kRunningPromoted;
  if (action == "demote" && !drbd_.demote(side_)) return std::nullopt;
  if (action == "start") {
    if (device_.state.link == mirror::Link::kConnecting && elapsed < 5s) return std::nullopt;
    step();
    if (!is_published_ && elapsed < 10s) return std::nullopt;
  }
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
  step(mirror::Request::kHold);
  if (!drbd_.down(side_)) return std::nullopt;
  watcher_.end();
  sent_.clear();
  publish({.message = {.has_stopped = true}});
  return ExitCode::kOk;
}

void MirrorAgent::ensure_watcher() {
  if (watcher_.alive()) return;
  watcher_.begin();
  copy_ = std::make_unique<mirror::Copy>(base::cat(watcher_.lives()), mirror::VerifyRecord());
  if (!has_cib_) cluster_ = {};
  device_.events = {};
  sent_.clear();
  asks_guard_ = is_job_running_ = false;
  tick();
}

void MirrorAgent::tick() {
  watcher_.later(1s, [this] { tick(); });
  step();
}

void MirrorAgent::wake() {
  watcher_.later(world_.between(100us, 10ms), [this] { step(); });
}

mirror::Answer MirrorAgent::step(mirror::Request request) {
  if (!watcher_.alive() || watcher_.hangs()) return mirror::Answer::kWait;
  const mirror::Observation seen{
      .now = machine_.clock().steady(),
      .drbd = device_.state,
      .events = std::exchange(device_.events, {}),
      .cluster = cluster_,
      .is_job_running = is_job_running_,
      .witness = {
          .is_used = true,
          .is_barred = guard_.board().report.is_barred,
          .permits = asks_guard_ && guard_.ask(model::GuardRequest::kWriteAlone, drbd_.name()),
          .is_marked = is_marked_}};
  const mirror::Decision decision = copy_->step(seen, {}, request);
  asks_guard_ = decision.asks_guard;
  if (!store_mark(decision.is_marked)) publish(decision);
  if (decision.job != mirror::Job::kNone) {
    is_job_running_ = true;
    watcher_.later(world_.between(5ms, 200ms), [this, job = decision.job] {
      is_job_running_ = false;
      drbd_.run(side_, job);
    });
  }
  return watcher_.hangs() ? mirror::Answer::kWait : decision.answer;
}

/// Returns whether the mark changes. The watcher waits for a stalled disk.
bool MirrorAgent::store_mark(bool wanted) {
  const Room::Place& place = room_.places.at(side_);
  if (wanted == is_marked_ || (wanted && room_.has(place.var_full)) ||
      room_.has(place.var_read_only))
    return false;
  if (room_.has(place.var_stalled)) watcher_.hang(room_.rest_of(place.var_stalled));
  watcher_.run([this, wanted] {
    world_.trace(settings_.node, wanted ? " marks " : " unmarks ", drbd_.name());
    is_marked_ = wanted;
    wake();
  });
  return true;
}

void MirrorAgent::publish(const mirror::Decision& decision) {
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
