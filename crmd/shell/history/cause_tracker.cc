#include "crmd/shell/history/cause_tracker.h"

#include <algorithm>
#include <utility>

#include "crmd/shell/history/status_notice.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

using history::Decision;
using history::Event;
using history::EventId;
using history::NodeChange;

constexpr std::size_t kTriggersMax = 256;
constexpr std::size_t kDecisionsMax = 256;
/// A plan that follows a result within this time continues the work of the previous one.
constexpr history::Milliseconds kContinuation = std::chrono::seconds(2);

}  // namespace

void CauseTracker::link(Event& event) {
  const auto trouble_of = [&](const std::string& node) {
    const auto found = troubles_.find(node);
    return found == troubles_.end() ? EventId() : found->second;
  };
  EventId cause;
  if (const auto* change = event.as<NodeChange>()) {
    if (change->kind == NodeChange::Kind::kJoined || change->kind == NodeChange::Kind::kLeft) {
      troubles_.erase(change->node);
    } else {
      cause = trouble_of(change->node);
      troubles_.try_emplace(change->node, event.id);
    }
    last_node_change_ = history::position_of(event);
  } else if (const auto* fencing = event.as<history::Fencing>()) {
    cause = trouble_of(fencing->target);
    if (fencing->succeeded && fencing->action != "on") {
      troubles_.try_emplace(fencing->target, event.id);
    }
  } else if (event.as<history::QuorumChange>() || event.as<history::DcChange>()) {
    // The core records these in the same step as the change of members that caused them.
    if (last_node_change_ && last_node_change_->time == event.time) cause = last_node_change_->id;
  }
  if (event.cause == EventId()) event.cause = cause;
}

void CauseTracker::observe(Event& event, bool is_dc, history::Time now) {
  link(event);
  if (!is_dc) {
    triggers_.clear();
    previous_.reset();
    return;
  }
  const auto* change = event.as<NodeChange>();
  const auto* action = event.as<history::Action>();
  const bool problem = history::is_problem(event);
  const bool fenced = event.as<history::Fencing>() != nullptr ||
                      (change != nullptr && change->kind == NodeChange::Kind::kFenced);
  const bool ordered = event.cause != EventId() && (action != nullptr || fenced);
  // A remote node joins through an action.
  const bool connected =
      change != nullptr && change->membership == EventId() && !fenced && !problem;
  if (ordered || connected) last_result_ = now;
  if (ordered) last_result_cause_ = event.cause;
  if (((ordered || connected) && !problem) || triggers_.size() >= kTriggersMax) return;
  const bool joined = change != nullptr && change->kind == NodeChange::Kind::kJoined;
  triggers_.push_back({event.id, problem || fenced,
                       !problem && (joined || event.as<history::DcChange>() != nullptr ||
                                    event.as<history::QuorumChange>() != nullptr),
                       action != nullptr ? action->resource : ""});
}

void CauseTracker::note_patch(const std::string& patchset) {
  if (shutdown_requested_) return;
  last_patch_ = patchset;
  shutdown_requested_ = patchset.find(R"(name="shutdown")") != std::string::npos;
}

std::vector<Event> CauseTracker::decide(Event event, const std::vector<std::string>& waiting) {
  auto& decision = std::get<Decision>(event.details);
  std::vector<Trigger> triggers;
  for (Trigger& trigger : std::exchange(triggers_, {})) {
    const bool waits = std::ranges::any_of(waiting, [&](const std::string& subject) {
      return subject == trigger.resource ||
             subject.substr(0, subject.find(':')) == trigger.resource;
    });
    (waits ? triggers_ : triggers).push_back(std::move(trigger));
  }
  const std::string patch = std::exchange(last_patch_, {});
  const bool continues = previous_ && continues_transition(event.time - decision.duration);
  const bool shutdown = std::exchange(shutdown_requested_, false);
  last_result_.reset();
  const bool repeats = previous_ && *previous_ == decision.steps;
  if (decision.actions == 0 && (decision.steps.empty() || repeats)) return {};
  std::vector<Event> events;
  if (continues && !shutdown && std::ranges::all_of(triggers, &Trigger::incidental)) {
    triggers.insert(triggers.begin(), continued_decision());
  } else if (auto notice = triggers.empty() || shutdown ? status_notice(patch) : std::nullopt) {
    triggers.push_back({history::event_id(base::cat("notice ", event.id.value()))});
    // It must sort before its decision.
    const history::Time time = event.time - std::max(decision.duration, history::Milliseconds(1));
    events.push_back({triggers.back().id, time, {}, std::move(*notice)});
  }
  std::stable_partition(triggers.begin(), triggers.end(),
                        [](const Trigger& trigger) { return trigger.problem; });
  for (const Trigger& trigger : triggers) {
    decision.recovery = decision.recovery || trigger.problem;
    if (event.cause == EventId()) {
      event.cause = trigger.id;
    } else {
      decision.other_causes.push_back(trigger.id);
    }
  }
  for (const history::DecisionStep& step : decision.steps) {
    if (step.verb.starts_with("Fence")) troubles_[step.subject] = event.id;
  }
  previous_ = decision.steps;
  if (decisions_.size() == kDecisionsMax) decisions_.pop_front();
  decisions_.push_back({event.id, decision.recovery});
  events.push_back(std::move(event));
  return events;
}

CauseTracker::Trigger CauseTracker::continued_decision() const {
  const auto found =
      std::find_if(decisions_.begin(), decisions_.end(),
                   [&](const Trigger& decision) { return decision.id == last_result_cause_; });
  return found == decisions_.end() ? decisions_.back() : *found;
}

bool CauseTracker::continues_transition(history::Time planned) const {
  return last_result_ && planned - *last_result_ < kContinuation;
}

}  // namespace systole::crmd
