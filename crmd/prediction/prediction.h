#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/prediction/cluster_model.h"
#include "lib/model/graph.h"
#include "lib/model/snapshot.h"
#include "policy/plan.h"
#include "policy/view/view.h"

/// What a cluster will do until it settles. The functions are pure: they use no clock and no file,
/// and several threads may call them with the same input.
namespace systole::crmd::prediction {

/// One change to a resource or node. Probes, monitors and notifications are left out.
struct Step {
  /// The kind, the resource, the nodes, the role and the planner's own short reason.
  /// policy::render::action_message() and policy::render::name_of() put it into words.
  /// `action.blocked` marks a step that is needed but cannot be executed; such steps come last.
  policy::view::PlannedAction action;
  /// The configured id of the resource ("web" for "web:1"); empty for the actions of nodes.
  std::string configured_id;
  /// Why it happens, as a clause without "because": "its definition changed". Never empty.
  std::string reason;
  /// It stops, restarts, moves or demotes a resource other than a fence device, or it fences a
  /// node. Starts, promotions, reloads, live migrations and blocked steps interrupt nothing.
  bool interrupts = false;
  /// It was attempted, and Assumptions made it fail.
  bool failed = false;
  /// The transition that contains it, from 1.
  int transition = 1;

  /// Compares what happens, and not the reason or the transition.
  bool operator==(const Step& other) const;
};

/// Why a resource does not provide its service in the end.
enum class OutageCause : std::uint8_t {
  kIntended,    ///< it is disabled, lacks a ticket, or depends on a resource that is or does
  kNoQuorum,    ///< the partition has no quorum
  kFencing,     ///< it waits for a fencing that is impossible or has failed
  kUnmanaged,   ///< the cluster may not touch it: maintenance, is-managed=false, on-fail=block
  kDependency,  ///< it needs another resource that is down
  kNoNode,      ///< every node is unavailable or excluded
  kNotPromoted,
};

/// A resource that is down in the end. This is a primitive outside of anonymous clones and
/// bundles, or a clone or bundle that has no running instance or lacks a promoted one.
struct Outage {
  std::string resource;  ///< a view::Resource::id
  OutageCause cause = OutageCause::kNoNode;
  std::string reason;  ///< a clause: "node1 is offline; constraint ban-web bans it from node2"
};

struct Prediction {
  /// The state that the prediction starts from. Operations in flight count as completed.
  policy::view::View before;
  /// The final placement: view::Resource has `nodes`, `role` and `state`. Its planned actions
  /// are those that remain blocked.
  policy::view::View after;
  /// In an order in which the cluster can complete them.
  std::vector<Step> steps;
  /// In the order of `after.resources`.
  std::vector<Outage> outages;
  /// Sentences that name what the prediction had to guess, such as a promotion score.
  std::vector<std::string> caveats;
  /// Another node than predicted may get the promoted role, and the resources that follow it.
  bool guesses_promotion = false;
  int transitions = 0;  ///< that contained any action
  /// False if the cluster still had work after Assumptions::max_transitions.
  bool settled = true;

  bool interrupts() const;
};

/// How the world differs from one in which every action succeeds.
struct Assumptions {
  /// The exit code of a resource operation that fails; nothing if it succeeds.
  std::function<std::optional<int>(const model::GraphAction&)> failure_of = {};
  /// Why the fencing of a node fails, as a clause; nothing if it succeeds.
  std::function<std::optional<std::string>(std::string_view node)> fencing_failure_of = {};
  int max_transitions = 20;
  /// Whether Step::reason names the constraint or failure behind a move. That slows planning down.
  bool explain_steps = true;
  /// Makes the plans in the place of policy::plan().
  std::function<policy::Plan(const model::Snapshot&)> planner = {};
};

/// Plans, applies the plan as if its actions had been executed, and repeats that until nothing is
/// left to do. The time stands still at `snapshot.now`, and a fenced node stays down.
Prediction predict(const model::Snapshot& snapshot, const Assumptions& assumptions = {});

/// The same, and leaves `cluster` in the final state.
Prediction settle(ClusterModel& cluster, const Assumptions& assumptions = {});

/// The name in JSON output: "no-quorum".
std::string_view name_of(OutageCause cause);

}  // namespace systole::crmd::prediction
