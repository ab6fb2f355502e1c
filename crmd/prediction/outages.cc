#include "crmd/prediction/outages.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "crmd/prediction/reasons.h"
#include "lib/base/strings.h"
#include "policy/status/queries.h"
#include "policy/status/stateless.h"

namespace systole::crmd::prediction {

namespace {

namespace view = policy::view;
using policy::NodeId;
using policy::Plan;
using policy::RscId;

constexpr std::string_view kStoppedOnPurpose = ", which is stopped on purpose";

std::string intended_reason(view::StopReason reason) {
  switch (reason) {
    case view::StopReason::kDisabled:
      return "its target-role is Stopped";
    case view::StopReason::kStopAll:
      return "stop-all-resources is set";
    case view::StopReason::kTicket:
      return "its ticket is not granted";
    case view::StopReason::kDependency:
      return "it depends on a resource that is stopped on purpose";
    case view::StopReason::kRemoved:
      break;
  }
  return "it is no longer configured";
}

bool is_down(const view::Resource& resource) {
  if (!resource.instances) return resource.state != view::ResourceState::kRunning;
  const view::InstanceCounts& counts = *resource.instances;
  return counts.running == 0 || (counts.promoted == 0 && counts.promoted_expected > 0);
}

class Diagnosis {
 public:
  Diagnosis(const Plan& plan, const view::View& view, const FencingFailures& fencing_failures)
      : plan_(plan),
        status_(*plan.status),
        view_(view),
        fencing_(fencing_clause(fencing_failures)) {}

  Outage of(view::ResourceIndex index) {
    const view::Resource& service = view_.resources[index];
    auto [cause, reason] = diagnose(index);
    return {service.id, cause, std::move(reason)};
  }

 private:
  using Finding = std::pair<OutageCause, std::string>;

  /// Names a node that still has to be fenced; empty if there is none.
  std::string fencing_clause(const FencingFailures& failures) const {
    for (const view::Node& node : view_.nodes) {
      if (node.state != view::NodeState::kUnclean) continue;
      const auto failure = failures.find(node.name);
      if (failure != failures.end()) {
        return base::cat(node.name, " cannot be fenced: ", failure->second);
      }
      if (node.kind == policy::NodeKind::kGuest || node.kind == policy::NodeKind::kBundle) continue;
      return base::cat(node.name, " cannot be fenced: ",
                       !view_.cluster.fencing_enabled ? "fencing is disabled"
                       : !status_.fencing_possible    ? "no fence device is configured"
                       : !view_.cluster.quorate       ? "the partition has no quorum"
                                                      : "the cluster manages no resource");
    }
    return {};
  }

  /// The first primitive at or after `index` that does not run. Members follow their parent.
  const view::Resource& first_missing(view::ResourceIndex index) const {
    for (std::size_t i = index; i < view_.resources.size(); ++i) {
      const view::Resource& part = view_.resources[i];
      if (i > index && (!part.parent || *part.parent < index)) break;
      if (part.agent && part.state != view::ResourceState::kRunning) return part;
    }
    return view_.resources[index];
  }

  Finding diagnose(view::ResourceIndex index) {
    const view::Resource& service = view_.resources[index];
    if (service.stop_reason) return {OutageCause::kIntended, intended_reason(*service.stop_reason)};
    const view::Resource& part = first_missing(index);
    const auto rsc = policy::find_resource(status_, part.id);
    const bool stateless = rsc && policy::is_stateless(status_.resource(*rsc));
    const bool needs_quorum =
        !stateless || status_.resource(*rsc).need != policy::Requires::kNothing;
    if (needs_quorum && !view_.cluster.quorate &&
        view_.cluster.no_quorum_policy != policy::NoQuorumPolicy::kIgnore) {
      return {OutageCause::kNoQuorum, "the partition has no quorum"};
    }
    if (part.state == view::ResourceState::kUnknown && !fencing_.empty()) {
      return {OutageCause::kFencing, fencing_};
    }
    if (part.blocked) return {OutageCause::kUnmanaged, "it is blocked until it is cleaned up"};
    if (view_.cluster.lacks_fence_device && !stateless) {
      return {OutageCause::kUnmanaged, "fencing is enabled, but no fence device is configured"};
    }
    if (!part.managed) {
      return {OutageCause::kUnmanaged,
              part.maintenance ? "it is in maintenance" : "the cluster does not manage it"};
    }
    if (service.instances && service.instances->running > 0) {
      if (!fencing_.empty()) return {OutageCause::kFencing, fencing_};
      return {OutageCause::kNotPromoted,
              "no running instance may be promoted (see promotion scores and constraints)"};
    }
    if (!rsc || !part.agent) return {OutageCause::kNoNode, "it has no instance"};
    return plan_.placement->resource(*rsc).node ? blocked_start(*rsc) : no_node(part.id);
  }

  Finding blocked_start(RscId rsc) const {
    if (!fencing_.empty()) return {OutageCause::kFencing, fencing_};
    if (const auto stopped = stopped_dependency(plan_, rsc))
      return {OutageCause::kDependency, base::cat("it needs ", *stopped, kStoppedOnPurpose)};
    for (const policy::ActionId id : plan_.actions->actions_of(rsc)) {
      const policy::Action& action = plan_.actions->action(id);
      if (action.runnable || action.reason.empty()) continue;
      return {OutageCause::kDependency, planner_reason(action.reason)};
    }
    return {OutageCause::kDependency, "its start cannot be completed"};
  }

  /// Scores are expensive to keep, so the plan is made again only when an outage needs them.
  const Plan& explained() {
    if (plan_.placement->ledger.kept()) return plan_;
    if (!explained_) explained_ = policy::plan(*status_.snapshot, 1, policy::Reasons::kKept);
    return *explained_;
  }

  Finding no_node(std::string_view id) {
    constexpr std::size_t kMostClauses = 4;
    const Plan& plan = explained();
    const RscId rsc = *policy::find_resource(*plan.status, id);
    std::vector<std::string> clauses;
    std::vector<std::string> dependencies;
    bool only_dependencies = true;
    for (const NodeId node : plan.status->node_order) {
      const bool inside = plan.status->node(node).kind == policy::NodeKind::kBundle;
      if (inside && !policy::bundle_of(*plan.status, rsc)) continue;
      auto clause = unavailability(plan, node);
      if (const auto excluded = clause ? std::nullopt : exclusion(plan, rsc, node)) {
        clause = excluded->clause;
        only_dependencies = only_dependencies && excluded->is_dependency;
        if (excluded->is_dependency) dependencies.push_back(excluded->clause);
      }
      if (clause && std::ranges::count(clauses, *clause) == 0) clauses.push_back(*clause);
    }
    if (only_dependencies && !dependencies.empty()) {
      return {OutageCause::kDependency, dependencies.front()};
    }
    if (clauses.size() > kMostClauses) {
      const std::size_t more = clauses.size() - (kMostClauses - 1);
      clauses.resize(kMostClauses - 1);
      clauses.push_back(base::cat(more, " more nodes cannot run it"));
    }
    return {OutageCause::kNoNode,
            clauses.empty() ? "no node can run it" : base::join(clauses, "; ")};
  }

  const Plan& plan_;
  const policy::Status& status_;
  const view::View& view_;
  std::string fencing_;
  std::optional<Plan> explained_;
};

}  // namespace

bool has_own_outage(const view::View& view, view::ResourceIndex index) {
  const view::Resource& resource = view.resources[index];
  for (auto parent = resource.parent; parent; parent = view.resources[*parent].parent) {
    const view::Resource& outer = view.resources[*parent];
    if (outer.anonymous || outer.kind == model::ResourceKind::kBundle) return false;
  }
  if (resource.kind != model::ResourceKind::kClone) {
    return resource.kind != model::ResourceKind::kGroup;
  }
  return resource.anonymous || (resource.instances && resource.instances->promoted_expected > 0);
}

bool follows_intended_stop(const Outage& outage) {
  return outage.reason.ends_with(kStoppedOnPurpose);
}

std::vector<Outage> find_outages(const Plan& plan, const view::View& view,
                                 const FencingFailures& fencing_failures) {
  Diagnosis diagnosis(plan, view, fencing_failures);
  std::vector<Outage> outages;
  for (view::ResourceIndex i = 0; i < view.resources.size(); ++i) {
    if (is_down(view.resources[i]) && has_own_outage(view, i)) outages.push_back(diagnosis.of(i));
  }
  return outages;
}

}  // namespace systole::crmd::prediction
