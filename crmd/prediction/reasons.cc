#include "crmd/prediction/reasons.h"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "lib/base/strings.h"
#include "policy/explain/contributions.h"
#include "policy/status/node_named.h"
#include "policy/status/queries.h"
#include "policy/status/retry_policy.h"

namespace systole::crmd::prediction {

namespace {

using policy::NodeId;
using policy::Plan;
using policy::RscId;
using policy::ScoreCause;
using policy::view::ActionKind;

constexpr std::array<std::pair<std::string_view, std::string_view>, 9> kPlannerReasons = {{
    {"node availability", "no node can run it"},
    {"no quorum", "the partition has no quorum"},
    {"quorum freeze", "the partition has no quorum"},
    {"resource definition change", "its definition changed"},
    {"being multiply active", "it is active on several nodes"},
    {"container", "a resource inside it failed"},
    {"peer is no longer part of the cluster", "it left the cluster unexpectedly"},
    {"node is unclean", "its state is unknown"},
    {"guest is unclean", "its state is unknown"},
}};

struct TaskWords {
  std::string_view task;
  std::string_view done;  ///< the name of the same task when a group or clone has completed it
  std::string_view happens;
  std::string_view cannot;
};

constexpr std::array kTaskWords = {
    TaskWords{"start", "running", "starts", "cannot start"},
    TaskWords{"stop", "stopped", "stops", "cannot stop"},
    TaskWords{"promote", "promoted", "is promoted", "cannot be promoted"},
    TaskWords{"demote", "demoted", "is demoted", "cannot be demoted"},
    TaskWords{"monitor", "monitor", "is probed", "cannot be probed"},
};

/// "db start" as "db starts" or "db cannot start".
std::string event_words(std::string_view text, bool possible) {
  const std::size_t blank = text.rfind(' ');
  for (const TaskWords& row : kTaskWords) {
    if (blank == std::string_view::npos) break;
    const std::string_view task = text.substr(blank + 1);
    if (task != row.task && task != row.done) continue;
    return base::cat(text.substr(0, blank), " ", possible ? row.happens : row.cannot);
  }
  return base::cat("it depends on ", text == "stonith" ? "fencing" : text);
}

bool has_stopped_role(const Plan& plan, RscId rsc) {
  return policy::parse_role(plan.status->resource(rsc).meta.value_or("target-role", "")) ==
         policy::Role::kStopped;
}

bool has_stopped_part(const Plan& plan, RscId rsc) {
  return has_stopped_role(plan, rsc) ||
         std::ranges::any_of(plan.status->resource(rsc).children,
                             [&](RscId each) { return has_stopped_part(plan, each); });
}

/// The resource in "unrunnable db start" or "colocation with db" that keeps `rsc` from starting.
std::optional<RscId> blocker_of(const Plan& plan, RscId rsc) {
  for (const policy::ActionId id : plan.actions->actions_of(rsc)) {
    const policy::Action& action = plan.actions->action(id);
    const std::vector<std::string_view> words = base::split(action.reason, " ");
    if (action.runnable || words.size() != 3) continue;
    const auto other = policy::find_resource(*plan.status, words[words[0] == "colocation" ? 2 : 1]);
    if (other && other != rsc) return other;
  }
  return std::nullopt;
}

std::string colocation_clause(const Plan& plan, const policy::ScoreEntry& entry) {
  if (!entry.why.other) return "a colocation excludes it";
  const std::string_view name = plan.status->resource(*entry.why.other).id;
  const auto place = plan.placement->resource(*entry.why.other).node;
  if (place == entry.node) return base::cat("it must not run with ", name);
  return base::cat("it must run with ", name);
}

std::string ban_clause(const Plan& plan, RscId rsc, const policy::ScoreEntry& entry) {
  const std::string_view node = plan.status->node(entry.node).name;
  const std::string_view other = plan.status->resource(entry.why.other.value_or(rsc)).id;
  switch (entry.why.cause) {
    case ScoreCause::kLocation:
      return base::cat("constraint ", entry.why.detail, " bans it from ", node);
    case ScoreCause::kHealth:
      return base::cat(node, " is unhealthy");
    case ScoreCause::kFailure:
    case ScoreCause::kMigrationThreshold: {
      const RscId failed = entry.why.other.value_or(rsc);
      const bool is_tried_again = entry.why.cause == ScoreCause::kMigrationThreshold &&
                                  policy::is_retried(plan.status->resource(failed)) &&
                                  !plan.placement->resource(failed).node;
      return base::cat(failed == rsc ? "it" : other, " failed on ", node,
                       is_tried_again ? " and waits for its next attempt" : "");
    }
    case ScoreCause::kMultipleActive:
      return "it is active on several nodes";
    case ScoreCause::kRemoved:
      return "it is no longer configured";
    case ScoreCause::kTicket:
      return "its ticket is not granted";
    case ScoreCause::kShutdownLock:
      return "it is locked to a node that was shut down";
    case ScoreCause::kTargetRole:
      return has_stopped_role(plan, rsc) ? "its target-role is Stopped"
                                         : "it failed, and its on-fail setting keeps it stopped";
    case ScoreCause::kColocation:
      return colocation_clause(plan, entry);
    case ScoreCause::kDependent:
      return base::cat(other, " must run with it and cannot run on ", node);
    case ScoreCause::kCapacity:
      return base::cat(node, " lacks the capacity");
    case ScoreCause::kNodeFull:
      return base::cat(node, " has an instance already");
    case ScoreCause::kCloneFull:
      return base::cat(other, " has enough instances");
    case ScoreCause::kOrder:
      return base::cat(other, " is ordered after a clone that does not run on ", node);
    default:
      return base::cat("it is not allowed on ", node);
  }
}

/// Why a resource leaves the node on which it runs.
std::optional<std::string> departure(const Plan& plan, RscId rsc, std::string_view node_name) {
  const auto node = policy::node_named(*plan.status, node_name);
  if (!node) return std::nullopt;
  if (const policy::Resource& resource = plan.status->resource(rsc); resource.removed) {
    const bool surplus = resource.parent && !plan.status->resource(*resource.parent).removed &&
                         resource.config != nullptr && resource.id != resource.base_id;
    return surplus ? "its clone has too many instances" : "it is no longer configured";
  }
  if (auto state = unavailability(plan, *node)) return state;
  if (auto excluded = exclusion(plan, rsc, *node)) return std::move(excluded->clause);
  return std::nullopt;
}

/// The location constraint, if that is what speaks most for the node to which a resource moves.
std::optional<std::string> attraction(const Plan& plan, RscId rsc, std::string_view node_name) {
  const auto node = policy::node_named(*plan.status, node_name);
  if (!node || !plan.placement->ledger.kept()) return std::nullopt;
  const auto contributions = policy::explain::contributions_to(plan, rsc, *node);
  const auto largest = std::max_element(
      contributions.begin(), contributions.end(),
      [](const auto& a, const auto& b) { return a.entry.amount < b.entry.amount; });
  if (largest == contributions.end() || largest->entry.amount.value() <= 0 ||
      largest->entry.why.cause != ScoreCause::kLocation) {
    return std::nullopt;
  }
  return base::cat("constraint ", largest->entry.why.detail, " prefers ", node_name);
}

/// Whether the history of the node has the resource with another agent than the configuration.
bool has_new_agent(const Plan& plan, RscId rsc, std::string_view node) {
  const policy::Resource& resource = plan.status->resource(rsc);
  const auto differs = [&](const model::HistoryResource& entry) {
    return entry.id == resource.history_name() && entry.agent != resource.agent;
  };
  return std::ranges::any_of(plan.status->snapshot->states, [&](const model::NodeState& state) {
    return state.name == node && std::ranges::any_of(state.history, differs);
  });
}

std::string usual_reason(const Plan& plan, const policy::view::PlannedAction& action) {
  switch (action.kind) {
    case ActionKind::kFence:
      return "its state is unknown";
    case ActionKind::kShutdown:
      return "its shutdown was requested";
    case ActionKind::kStart:
      return "it should run and is stopped";
    case ActionKind::kStop:
      return plan.status->options.stop_all_resources ? "stop-all-resources is set"
                                                     : "no node can run it";
    case ActionKind::kRestart:
    case ActionKind::kRepromote:
      return "a resource that it depends on changes";
    case ActionKind::kRecover:
      return "it failed";
    case ActionKind::kMove:
    case ActionKind::kMigrate:
      return base::cat("the scores favor ", action.node, "; see systole explain");
    case ActionKind::kReload:
      return "its definition changed";
    case ActionKind::kPromote:
      return "it is the best instance to promote";
    case ActionKind::kDemote:
      return "it may no longer be promoted, or another instance is preferred";
  }
  return "the plan requires it";
}

}  // namespace

std::string planner_reason(std::string_view reason) {
  for (const auto& [text, words] : kPlannerReasons) {
    if (text == reason) return std::string(words);
  }
  const std::size_t blank = reason.find(' ');
  const std::string_view word = reason.substr(0, blank);
  const std::string_view rest = blank == std::string_view::npos ? "" : reason.substr(blank + 1);
  if (word == "required" || word == "unrunnable") return event_words(rest, word == "required");
  if (word == "unmigrateable") return base::cat(event_words(rest, true), " without migrating");
  if (word == "colocation") return base::cat("it must run ", rest, ", which is blocked");
  return std::string(reason);
}

std::optional<std::string> stopped_dependency(const Plan& plan, RscId rsc) {
  // The reasons can form a loop.
  constexpr int kLongestChain = 100;
  std::optional<RscId> other = blocker_of(plan, rsc);
  for (int length = 0; other && length < kLongestChain;
       ++length, other = blocker_of(plan, *other)) {
    if (has_stopped_part(plan, *other)) return std::string(plan.status->resource(*other).id);
  }
  return std::nullopt;
}

std::optional<std::string> unavailability(const Plan& plan, NodeId node) {
  using policy::explain::NodeState;
  const std::string_view name = plan.status->node(node).name;
  switch (policy::explain::state_of(plan, node)) {
    case NodeState::kReady:
      return std::nullopt;
    case NodeState::kOffline:
      return base::cat(name, " is offline");
    case NodeState::kUnclean:
      return base::cat(name, " is lost");
    case NodeState::kPending:
      return base::cat(name, " has not joined the cluster");
    case NodeState::kStandby:
    case NodeState::kStandbyOnFail:
      return base::cat(name, " is drained");
    case NodeState::kMaintenance:
      return base::cat(name, " is in maintenance");
    case NodeState::kLeaving:
      return base::cat(name, " is shutting down");
  }
  return std::nullopt;
}

std::optional<Exclusion> exclusion(const Plan& plan, RscId rsc, NodeId node) {
  if (!plan.placement->ledger.kept()) return std::nullopt;
  const auto contributions = policy::explain::contributions_to(plan, rsc, node);
  const std::string_view name = plan.status->node(node).name;
  std::optional<Exclusion> indirect;
  for (const policy::explain::Contribution& contribution : contributions) {
    if (!contribution.bans()) continue;
    const ScoreCause cause = contribution.entry.why.cause;
    Exclusion found{ban_clause(plan, rsc, contribution.entry), cause == ScoreCause::kColocation};
    // The resource's own bans say more than those that it takes over from others.
    const bool own = cause != ScoreCause::kColocation && cause != ScoreCause::kDependent &&
                     cause != ScoreCause::kParent && cause != ScoreCause::kCloneFull;
    if (own) return found;
    if (!indirect) indirect = std::move(found);
  }
  if (indirect) return indirect;
  const auto score = policy::explain::sum_of(contributions);
  if (!score) return Exclusion{base::cat("no location constraint allows it on ", name)};
  if (score->value() < 0) return Exclusion{base::cat("its score on ", name, " is negative")};
  return std::nullopt;
}

std::string step_reason(const Plan& plan, const policy::view::PlannedAction& action) {
  const auto rsc = action.resource ? find_resource(*plan.status, *action.resource) : std::nullopt;
  const bool leaves = action.kind == ActionKind::kStop || action.from_node.has_value();
  const bool vague = !action.reason || *action.reason == "node availability" ||
                     action.reason->starts_with("unmigrateable");
  if (rsc && leaves && vague) {
    if (auto why = departure(plan, *rsc, action.from_node.value_or(action.node))) return *why;
    if (auto why = action.from_node ? attraction(plan, *rsc, action.node) : std::nullopt) {
      return *why;
    }
  }
  if (const auto stopped =
          rsc && action.kind == ActionKind::kStop ? stopped_dependency(plan, *rsc) : std::nullopt)
    return base::cat("it needs ", *stopped, ", which stops");
  if (rsc && action.kind == ActionKind::kRestart && has_new_agent(plan, *rsc, action.node)) {
    return "its agent changed";
  }
  return action.reason ? planner_reason(*action.reason) : usual_reason(plan, action);
}

}  // namespace systole::crmd::prediction
