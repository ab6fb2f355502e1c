// No instance is promoted beside one that may still be promoted.
//
// Placement gives the role of a failed or displaced instance to another one. That is right only if
// the plan also demotes, stops or fences the old instance, which only the ordering can tell.

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "lib/base/strings.h"
#include "policy/ordering/inputs.h"
#include "policy/ordering/propagation.h"
#include "policy/status/queries.h"
#include "policy/status/unsure_states.h"

namespace systole::policy {
namespace {

bool is_lowered_on(const ActionPlan& plan, RscId instance, NodeId node) {
  return std::ranges::any_of(plan.actions_of(instance), [&](ActionId id) {
    const Action& action = plan.action(id);
    return (action.task == Task::kStop || action.task == Task::kDemote) && action.node == node &&
           is_executed(plan, action);
  });
}

/// A node that is going to be fenced is left to the orders of its fencing.
bool may_stay_promoted_on(const ActionPlan& plan, RscId instance, NodeId node) {
  const Status& status = plan.status();
  if (plan.node(node).unclean && !status.node(node).is_guest()) return false;
  return may_be_promoted_on(status, instance, node) && !is_lowered_on(plan, instance, node);
}

/// The instances of one primitive of a clone.
struct Member {
  std::vector<ActionId> promotions;
  /// These may stay promoted, and the plan does not promote them.
  std::vector<std::pair<RscId, NodeId>> promoted;
};

std::map<model::Text, Member> members_of(const ActionPlan& plan, RscId clone) {
  std::map<model::Text, Member> members;
  const Status& status = plan.status();
  for_each_primitive(status, clone, [&](RscId instance) {
    const Resource& resource = status.resource(instance);
    Member& member = members[resource.base_id];
    std::optional<NodeId> target;
    const auto promotion = plan.find_key(instance, OpKey{.task = Task::kPromote}, std::nullopt);
    if (promotion && is_executed(plan, plan.action(*promotion))) {
      member.promotions.push_back(*promotion);
      target = plan.action(*promotion).node;
    }
    for (const NodeId node : resource.active_on) {
      if (node != target && may_stay_promoted_on(plan, instance, node)) {
        member.promoted.emplace_back(instance, node);
      }
    }
  });
  return members;
}

}  // namespace

void Propagation::block_beside_promoted() {
  for (std::uint32_t i = 0; i < status_.resources.size(); ++i) {
    const Resource& clone = status_.resources[i];
    if (!clone.is_clone() || !clone.clone.promotable) continue;
    const auto limit = static_cast<std::size_t>(std::max(clone.clone.promoted_max, 0));
    for (const auto& [name, member] : members_of(plan_, RscId(i))) {
      if (member.promoted.empty()) continue;
      const auto [blamed, node] = member.promoted.front();
      const std::size_t room = limit - std::min(limit, member.promoted.size());
      for (std::size_t place = room; place < member.promotions.size(); ++place) {
        plan_.action(member.promotions[place]).reason =
            base::cat("an instance that may still be promoted on ", status_.node(node).name);
        run(ActionBlockade{.action = member.promotions[place], .blamed = blamed});
      }
    }
  }
  block_followers();
}

}  // namespace systole::policy
