#include "crmd/shell/history/cause_tracker.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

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
constexpr history::Milliseconds kLongestFencing = std::chrono::minutes(10);

/// "web" for the instance "web:1".
std::string primitive_of(const std::string& subject) {
  return subject.substr(0, subject.find(':'));
}

const std::string& node_of(const history::DecisionStep& step) {
  return step.to.empty() ? step.from : step.to;
}

bool fences(const history::DecisionStep& step) {
  return step.verb.starts_with("Fence") && step.verb != "Fence (on)";
}

/// A stop for lack of quorum still has that cause when whatever has blocked it is over.
bool stays_open(const history::DecisionStep& step) {
  return !step.blocked || (step.verb == "Stop" && step.reason.ends_with("no quorum"));
}

bool completes(const history::Action& action, const history::DecisionStep& step) {
  if (action.failed || action.node != node_of(step)) return false;
  if (step.verb == "Promote" || step.verb == "Re-promote") return action.operation == "promote";
  if (step.verb == "Demote") return action.operation == "demote";
  if (step.verb == "Stop") return action.operation == "stop";
  return action.operation == "start" || action.operation == "migrate_from" ||
         action.operation.starts_with("reload");
}

}  // namespace

void CauseTracker::link(Event& event) {
  const auto trouble_of = [&](const std::string& node) {
    const auto found = troubles_.find(node);
    if (found != troubles_.end()) return found->second;
    // Only the DC knows its decision to fence, and it may be the one that is fenced.
    const auto stop = failed_stops_.find(node);
    const bool is_recent =
        stop != failed_stops_.end() && event.time - stop->second.time < kLongestFencing;
    return is_recent ? stop->second.id : EventId();
  };
  EventId cause;
  if (const auto* change = event.as<NodeChange>()) {
    if (change->kind == NodeChange::Kind::kJoined || change->kind == NodeChange::Kind::kLeft) {
      troubles_.erase(change->node);
      failed_stops_.erase(change->node);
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
  if (const auto* action = event.as<history::Action>()) {
    event.cause = origin_of(*action, event.cause);
    if (action->failed && action->operation == "stop") {
      failed_stops_[action->node] = history::position_of(event);
    }
  }
}

EventId CauseTracker::origin_of(const history::Action& action, EventId decision) const {
  const auto found = std::find_if(decisions_.rbegin(), decisions_.rend(),
                                  [&](const auto& past) { return past.trigger.id == decision; });
  if (found == decisions_.rend()) return decision;
  const auto step = found->inherited.find({primitive_of(action.resource), action.node});
  return step == found->inherited.end() ? decision : step->second;
}

void CauseTracker::observe(Event& event, bool is_dc, history::Milliseconds now) {
  if (event.as<history::RollCall>() != nullptr) return;
  link(event);
  if (!is_dc) {
    triggers_.clear();
    carried_.clear();
    previous_.reset();
    change_.reset();
    open_steps_.clear();
    return;
  }
  const auto* change = event.as<NodeChange>();
  const auto* action = event.as<history::Action>();
  if (action != nullptr) close_steps(*action);
  const bool problem = history::is_problem(event);
  const bool fenced = event.as<history::Fencing>() != nullptr ||
                      (change != nullptr && change->kind == NodeChange::Kind::kFenced);
  const bool ordered = event.cause != EventId() && (action != nullptr || fenced);
  // A remote node joins through an action.
  const bool connected =
      change != nullptr && change->membership == EventId() && !fenced && !problem;
  if (ordered || connected) {
    last_result_ = now;
    result_after_change_ = true;
  }
  if (ordered) last_result_cause_ = event.cause;
  if (((ordered || connected) && !problem) || triggers_.size() >= kTriggersMax) return;
  const bool joined = change != nullptr && change->kind == NodeChange::Kind::kJoined;
  triggers_.push_back({event.id, problem || fenced,
                       !problem && (joined || event.as<history::DcChange>() != nullptr ||
                                    event.as<history::QuorumChange>() != nullptr),
                       action != nullptr ? action->resource : ""});
}

void CauseTracker::close_steps(const history::Action& action) {
  const std::string primitive = primitive_of(action.resource);
  auto open = open_steps_.lower_bound(primitive);
  while (open != open_steps_.end() && open->first.starts_with(primitive)) {
    const bool done =
        primitive_of(open->first) == primitive && completes(action, open->second.step);
    open = done ? open_steps_.erase(open) : std::next(open);
  }
}

void CauseTracker::note_patch(const std::string& patchset, xml::Element cib) {
  std::optional<StatusChange> change = status_change(patchset, cib);
  if (!change || (change_ && change->weight < change_->weight)) return;
  change_ = std::move(change);
  result_after_change_ = false;
}

std::vector<CauseTracker::Trigger> CauseTracker::take_triggers(
    const std::vector<std::string>& waiting) {
  std::vector<Trigger> triggers;
  for (Trigger& trigger : std::exchange(triggers_, {})) {
    const bool waits = std::ranges::any_of(waiting, [&](const std::string& subject) {
      return subject == trigger.resource || primitive_of(subject) == trigger.resource;
    });
    (waits ? triggers_ : triggers).push_back(std::move(trigger));
  }
  return triggers;
}

void CauseTracker::carry_failures(const Decision& decision, const std::vector<std::string>& waiting,
                                  std::vector<Trigger>& triggers) {
  const auto fresh = std::ranges::find_if(
      triggers, [](const Trigger& it) { return it.problem && it.resource.empty(); });
  std::map<std::string, EventId> carried;
  for (const std::string& subject : waiting) {
    if (fresh != triggers.end()) {
      carried.emplace(subject, fresh->id);
    } else if (const auto earlier = carried_.find(subject); earlier != carried_.end()) {
      carried.insert(*earlier);
    }
  }
  for (const history::DecisionStep& step : decision.steps) {
    const auto earlier = carried_.find(step.subject);
    if (earlier == carried_.end() || step.blocked) continue;
    if (std::ranges::find(triggers, earlier->second, &Trigger::id) != triggers.end()) continue;
    triggers.push_back({.id = earlier->second, .problem = true, .continued = true});
  }
  carried_ = std::move(carried);
}

std::optional<Event> CauseTracker::explain(const Event& decision, bool continues,
                                           std::vector<Trigger>& triggers) {
  using Weight = StatusChange::Weight;
  std::optional<StatusChange> change = std::exchange(change_, std::nullopt);
  const bool shutdown = change && change->weight == Weight::kShutdown;
  const bool unexplained = triggers.empty();
  if (continues && !shutdown && std::ranges::all_of(triggers, &Trigger::incidental)) {
    const bool routine = !change || change->weight == Weight::kRoutine;
    if (routine || result_after_change_ || !unexplained) {
      triggers.insert(triggers.begin(), continued_decision());
    }
    if (routine) return std::nullopt;
  }
  if (!change || !(unexplained || shutdown)) return std::nullopt;
  const bool problem = change->reports_health && triggers.empty();
  triggers.push_back({history::event_id(base::cat("notice ", decision.id.value())), problem});
  const history::Time time = decision.time - std::get<Decision>(decision.details).duration;
  return Event{triggers.back().id, time, {}, std::move(change->notice)};
}

std::vector<Event> CauseTracker::decide(Event event, const std::vector<std::string>& waiting,
                                        history::Milliseconds planned) {
  auto& decision = std::get<Decision>(event.details);
  std::vector<Trigger> triggers = take_triggers(waiting);
  carry_failures(decision, waiting, triggers);
  const bool continues = previous_ && last_result_ && planned - *last_result_ < kContinuation;
  last_result_.reset();
  forget_finished_steps(decision, waiting);
  const bool repeats = previous_ && *previous_ == decision.steps;
  if (decision.actions == 0 && (decision.steps.empty() || repeats)) {
    if (waiting.empty()) change_.reset();
    return {};
  }
  std::vector<Event> events;
  if (auto notice = explain(event, continues, triggers)) events.push_back(std::move(*notice));
  // A fencing may be planned again before its failure is recorded.
  for (const history::DecisionStep& step : decision.steps) {
    const auto trouble = troubles_.find(step.subject);
    if (!triggers.empty() || !fences(step) || trouble == troubles_.end()) continue;
    const auto past = std::ranges::find(decisions_, trouble->second,
                                        [](const PastDecision& it) { return it.trigger.id; });
    const bool problem = past == decisions_.end() || past->trigger.problem;
    triggers.push_back({.id = trouble->second, .problem = problem, .continued = true});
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
  remember(event, triggers);
  events.push_back(std::move(event));
  return events;
}

void CauseTracker::forget_finished_steps(const Decision& decision,
                                         const std::vector<std::string>& waiting) {
  std::set<std::string_view> open(waiting.begin(), waiting.end());
  for (const history::DecisionStep& step : decision.steps) {
    if (stays_open(step)) open.insert(step.subject);
  }
  std::erase_if(open_steps_, [&](const auto& entry) { return !open.contains(entry.first); });
}

void CauseTracker::remember(const Event& event, const std::vector<Trigger>& triggers) {
  const auto& decision = std::get<Decision>(event.details);
  // A failure gives a step a new reason if it concerns the step's resource, or a whole node.
  std::set<std::string> failed;
  for (const Trigger& trigger : triggers) {
    if (trigger.problem && !trigger.continued) failed.insert(trigger.resource);
  }
  PastDecision past{{.id = event.id, .problem = decision.recovery, .continued = true}};
  for (const history::DecisionStep& step : decision.steps) {
    // A fencing that is tried again after an unrelated change still belongs to the node's loss.
    const auto fencing = open_steps_.find(step.subject);
    const bool is_retry = fences(step) && fencing != open_steps_.end() &&
                          fences(fencing->second.step) && troubles_.contains(step.subject);
    if (step.verb.starts_with("Fence") && !is_retry) troubles_[step.subject] = event.id;
    if (!stays_open(step)) continue;
    const std::string primitive = primitive_of(step.subject);
    OpenStep& open = open_steps_[step.subject];
    const bool same =
        (open.step.verb == step.verb || (step.verb == "Start" && open.step.verb != "Stop")) &&
        node_of(open.step) == node_of(step);
    if (!same || failed.contains("") || failed.contains(primitive)) {
      open = {step, event.id};
      continue;
    }
    past.inherited[{primitive, step.from}] = past.inherited[{primitive, step.to}] = open.decision;
  }
  previous_ = decision.steps;
  if (decisions_.size() == kDecisionsMax) decisions_.pop_front();
  decisions_.push_back(std::move(past));
}

CauseTracker::Trigger CauseTracker::continued_decision() const {
  const auto found = std::ranges::find(decisions_, last_result_cause_,
                                       [](const PastDecision& past) { return past.trigger.id; });
  return (found == decisions_.end() ? decisions_.back() : *found).trigger;
}

}  // namespace systole::crmd
