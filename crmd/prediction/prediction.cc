#include "crmd/prediction/prediction.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "crmd/prediction/outages.h"
#include "crmd/prediction/reasons.h"
#include "crmd/prediction/transition.h"
#include "lib/base/strings.h"
#include "lib/model/left_monitors.h"
#include "policy/plan.h"
#include "policy/status/queries.h"
#include "policy/view/build_view.h"

namespace systole::crmd::prediction {

namespace {

using model::GraphAction;
using model::GraphActionKind;
using policy::tool::ActionEnd;
using policy::view::ActionKind;
using policy::view::PlannedAction;

bool is_interruption(const PlannedAction& action, bool is_fence_device) {
  if (action.blocked || is_fence_device) return false;
  switch (action.kind) {
    case ActionKind::kFence:
      return action.fence_action != "on";
    case ActionKind::kStop:
    case ActionKind::kRestart:
    case ActionKind::kRecover:
    case ActionKind::kMove:
    case ActionKind::kDemote:
    case ActionKind::kRepromote:
      return true;
    case ActionKind::kShutdown:
    case ActionKind::kStart:
    case ActionKind::kMigrate:
    case ActionKind::kReload:
    case ActionKind::kPromote:
      break;
  }
  return false;
}

Step describe_step(const policy::Plan& plan, const PlannedAction& action, int transition) {
  Step step;
  step.action = action;
  step.reason = step_reason(plan, action);
  step.transition = transition;
  bool is_fence_device = false;
  if (const auto id = find_resource(*plan.status, action.resource.value_or(""))) {
    step.configured_id = plan.status->resource(*id).base_id;
    is_fence_device = plan.status->resource(*id).is_fence_device();
  }
  step.interrupts = is_interruption(action, is_fence_device);
  return step;
}

/// Steps and graph actions are matched by this name: a resource's id, or a node's name and task.
std::string subject_of(const PlannedAction& action) {
  if (action.resource) return *action.resource;
  return base::cat(action.node, action.kind == ActionKind::kFence ? " stonith" : " do_shutdown");
}

std::optional<std::string> subject_of(const GraphAction& action) {
  if (action.operation == "stonith" || action.operation == "do_shutdown") {
    return base::cat(action.node, " ", action.operation);
  }
  const std::string_view task = action.operation;
  const bool changes = task == "start" || task == "stop" || task == "promote" || task == "demote" ||
                       task.starts_with("reload") || task.starts_with("migrate_");
  const std::string suffix = base::cat("_", task, "_0");
  const std::string_view key = action.internal_key.empty() ? action.key : action.internal_key;
  if (!changes || !key.ends_with(suffix)) return std::nullopt;
  return std::string(key.substr(0, key.size() - suffix.size()));
}

/// One transition, executed on the model.
class Round {
 public:
  Round(ClusterModel& cluster, const Assumptions& assumptions, FencingFailures& fencing_failures)
      : cluster_(cluster), assumptions_(assumptions), fencing_failures_(fencing_failures) {}

  /// Whether any action changed the model.
  bool run(const model::TransitionGraph& graph) {
    cluster_.begin_transition();
    policy::tool::execute_each(graph, [&](const GraphAction& action) {
      const ActionEnd end = perform(graph, action);
      if (end == ActionEnd::kStuck) return end;
      changed_ =
          changed_ || action.kind != GraphActionKind::kPseudo || action.operation == "stonith";
      if (end == ActionEnd::kSucceeded) succeeded_.insert(action.id);
      if (const auto subject = subject_of(action)) {
        Progress& progress = progress_[*subject];
        progress.position = ++position_;
        progress.failed = progress.failed || end == ActionEnd::kFailed;
        progress.only_stopped = progress.only_stopped && action.operation == "stop";
      }
      if (action.operation == "start" && end == ActionEnd::kSucceeded && action.resource) {
        started_.push_back(&action);
      }
      return end;
    });
    if (changed_) update_owed_work(graph.obligations);
    return changed_;
  }

  /// Appends those of the `planned` steps that were executed, in the order of their completion.
  void append_executed(std::vector<Step> planned, std::vector<Step>& steps) const {
    std::vector<std::pair<int, Step>> executed;
    for (Step& step : planned) {
      const auto found = progress_.find(subject_of(step.action));
      if (step.action.blocked || found == progress_.end()) continue;
      step.failed = found->second.failed;
      if (found->second.only_stopped && step.action.resource) {
        // The transition ended before the second half of a restart or move.
        step.action.kind = ActionKind::kStop;
        step.action.node = step.action.from_node.value_or(step.action.node);
        step.action.from_node.reset();
        step.action.role.reset();
      }
      executed.emplace_back(found->second.position, std::move(step));
    }
    std::ranges::stable_sort(executed, {}, &std::pair<int, Step>::first);
    for (auto& [position, step] : executed) steps.push_back(std::move(step));
  }

  const std::vector<const GraphAction*>& started() const { return started_; }

 private:
  struct Progress {
    int position = 0;  ///< of its last action
    bool failed = false;
    bool only_stopped = true;
  };

  ActionEnd perform(const model::TransitionGraph& graph, const GraphAction& action) {
    const bool fences = action.kind == GraphActionKind::kFence &&
                        attribute_of(action, "CRM_meta_stonith_action") != "on";
    if (fences && assumptions_.fencing_failure_of) {
      if (auto why = assumptions_.fencing_failure_of(action.node)) {
        fencing_failures_[std::string(action.node)] = *std::move(why);
        return ActionEnd::kStuck;
      }
    }
    if (action.kind == GraphActionKind::kResource && action.resource && assumptions_.failure_of) {
      if (const auto rc = assumptions_.failure_of(action)) {
        const bool fatal =
            (action.operation == "start" && graph.failed_start_offset == "INFINITY") ||
            (action.operation == "stop" && graph.failed_stop_offset == "INFINITY");
        cluster_.fail(action, *rc, fatal);
        return ActionEnd::kFailed;
      }
    }
    cluster_.complete(action);
    return ActionEnd::kSucceeded;
  }

  /// Keeps the work that the transition has triggered and not done, as the coordinator does.
  void update_owed_work(const model::Obligations& obligations) {
    std::vector<bool> triggered(obligations.entries.size());
    for (const model::Obligations::Trigger& trigger : obligations.triggers) {
      const auto ran = [&](std::uint32_t id) { return succeeded_.contains(id); };
      if (std::ranges::none_of(trigger.actions, ran)) continue;
      for (const std::size_t entry : trigger.entries) triggered[entry] = true;
    }
    std::vector<model::OwedAction> work = cluster_.snapshot().owed_work;
    std::unordered_set<std::string_view> gone(obligations.obsolete.begin(),
                                              obligations.obsolete.end());
    for (std::size_t i = 0; i < obligations.entries.size(); ++i) {
      const model::Obligations::Entry& entry = obligations.entries[i];
      if (succeeded_.contains(entry.done_by)) {
        gone.insert(entry.action.id);
      } else if (triggered[i] && !entry.recorded) {
        work.push_back(entry.action);
      }
    }
    std::erase_if(work, [&](const model::OwedAction& owed) { return gone.contains(owed.id); });
    cluster_.set_owed_work(std::move(work));
  }

  ClusterModel& cluster_;
  const Assumptions& assumptions_;
  FencingFailures& fencing_failures_;
  std::unordered_map<std::string, Progress> progress_;
  std::unordered_set<std::uint32_t> succeeded_;
  std::vector<const GraphAction*> started_;
  int position_ = 0;
  bool changed_ = false;
};

/// The agent of a promotable clone sets a promotion score when it starts, and no plan can know that
/// score. Without a guess, a new clone would never be promoted.
class PromotionGuess {
 public:
  /// Reads what guess() needs, because `plan` is invalid once the model has changed.
  explicit PromotionGuess(const policy::Plan& plan) {
    const policy::Status& status = *plan.status;
    for (const model::Synapse& synapse : plan.graph.synapses) {
      const GraphAction& action = synapse.action;
      if (action.operation != "start" || !action.resource) continue;
      const auto id = find_resource(status, subject_of(action).value_or(""));
      const auto node = status.node_by_name.find(action.node);
      if (!id || node == status.node_by_name.end() || !in_promotable(status, *id)) continue;
      starts_promotable_ = true;
      const std::string name = base::cat("master-", action.resource->id);
      const bool scored_by_host = status.resource(*id).attributes_of_host;
      if (scored_by_host || status.node(node->second).attributes.find(name)) continue;
      unscored_.insert(action.id);
    }
  }

  void guess(const Round& round, ClusterModel& cluster, std::set<std::string>& resources) const {
    for (const GraphAction* action : round.started()) {
      if (!unscored_.contains(action->id)) continue;
      // The lowest score that allows a promotion never displaces an instance that has one.
      cluster.set_attribute(action->node, base::cat("master-", action->resource->id), "1");
      resources.emplace(action->resource->id);
    }
  }

  /// An agent also replaces a score that exists.
  bool starts_promotable() const { return starts_promotable_; }

 private:
  bool starts_promotable_ = false;
  std::unordered_set<std::uint32_t> unscored_;
};

}  // namespace

bool Step::operator==(const Step& other) const {
  const auto identity = [](const Step& step) {
    const PlannedAction& at = step.action;
    return std::tie(at.kind, at.resource, at.node, at.from_node, at.role, at.fence_action,
                    at.blocked, step.failed);
  };
  return identity(*this) == identity(other);
}

bool Prediction::interrupts() const {
  return std::ranges::any_of(steps, &Step::interrupts);
}

Prediction predict(const model::Snapshot& snapshot, const Assumptions& assumptions) {
  ClusterModel cluster(snapshot);
  cluster.complete_pending_operations();
  return settle(cluster, assumptions);
}

Prediction settle(ClusterModel& cluster, const Assumptions& assumptions) {
  const auto reasons = assumptions.explain_steps ? policy::Reasons::kKept : policy::Reasons::kNone;
  Prediction out;
  FencingFailures fencing_failures;
  std::set<std::string> guessed;
  for (;; ++out.transitions) {
    policy::Plan plan = assumptions.planner ? assumptions.planner(cluster.snapshot())
                                            : policy::plan(cluster.snapshot(), 1, reasons);
    model::drop_monitors_left_behind(plan.graph);
    out.after = policy::view::build_view(plan);
    if (out.transitions == 0) out.before = out.after;
    std::vector<Step> planned;
    planned.reserve(out.after.planned_actions.size());
    for (const PlannedAction& action : out.after.planned_actions) {
      planned.push_back(describe_step(plan, action, out.transitions + 1));
    }
    const PromotionGuess promotions(plan);
    Round round(cluster, assumptions, fencing_failures);
    if (out.transitions >= assumptions.max_transitions) {
      out.settled = std::ranges::all_of(plan.graph.synapses, [](const model::Synapse& synapse) {
        return synapse.action.kind == GraphActionKind::kPseudo;
      });
    } else if (round.run(plan.graph)) {
      round.append_executed(std::move(planned), out.steps);
      promotions.guess(round, cluster, guessed);
      out.guesses_promotion = out.guesses_promotion || promotions.starts_promotable();
      continue;
    }
    out.outages = find_outages(plan, out.after, fencing_failures);
    for (std::size_t i = 0; out.settled && i < planned.size(); ++i) {
      out.after.planned_actions[i].blocked = true;
      planned[i].action.blocked = true;
      planned[i].interrupts = false;
      out.steps.push_back(std::move(planned[i]));
    }
    break;
  }
  for (const std::string& resource : guessed) {
    out.caveats.push_back(base::cat("The agent of ", resource,
                                    " sets its promotion scores when it starts, so another "
                                    "instance than predicted may be promoted."));
  }
  return out;
}

std::string_view name_of(OutageCause cause) {
  switch (cause) {
    case OutageCause::kIntended:
      return "intended";
    case OutageCause::kNoQuorum:
      return "no-quorum";
    case OutageCause::kFencing:
      return "fencing";
    case OutageCause::kUnmanaged:
      return "unmanaged";
    case OutageCause::kDependency:
      return "dependency";
    case OutageCause::kNoNode:
      return "no-node";
    case OutageCause::kNotPromoted:
      break;
  }
  return "not-promoted";
}

}  // namespace systole::crmd::prediction
