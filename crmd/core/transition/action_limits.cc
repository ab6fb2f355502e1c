#include "crmd/core/transition/action_limits.h"

#include <algorithm>
#include <array>

#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/transition/transition.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

constexpr std::size_t kOperationsForEachProcessor = 2;
constexpr std::array<std::string_view, 2> kEndsOfMigration = {"CRM_meta_migrate_source",
                                                              "CRM_meta_migrate_target"};

std::size_t limit_of(std::string_view text) {
  const auto number = base::parse_integer<std::int64_t>(text);
  return number && *number > 0 ? static_cast<std::size_t>(*number) : 0;
}

bool is_migration(const model::GraphAction& action) {
  return action.operation == "migrate_to" || action.operation == "migrate_from";
}

bool is_reached(std::size_t limit, const std::map<std::string_view, std::size_t>& counts,
                std::string_view node) {
  const auto count = counts.find(node);
  return limit != 0 && count != counts.end() && count->second >= limit;
}

}  // namespace

ActionLimits::ActionLimits(const TransitionContext& state)
    : state_(state),
      batch_limit_(limit_of(state.coordination.transition->graph().batch_limit)),
      node_limit_(limit_of(cluster_property(state.replica, "node-action-limit", "0"))),
      migration_limit_(limit_of(state.coordination.transition->graph().migration_limit)) {
  // Nothing of earlier transitions is under way while this one orders operations.
  for (const model::GraphAction* action : state.coordination.transition->outstanding()) {
    add(*action);
  }
}

std::size_t ActionLimits::limit_of_node(std::string_view node) const {
  const std::optional<NodeNumber> number = node_number(state_.replica, node);
  const auto& members = state_.agreement.summaries;
  const auto member = number ? members.find(*number) : members.end();
  const Capacity capacity = member == members.end() ? Capacity{} : member->second.capacity;
  if (capacity.action_limit != 0) return capacity.action_limit;
  return node_limit_ != 0 ? node_limit_ : kOperationsForEachProcessor * capacity.processors;
}

bool ActionLimits::has_room(std::string_view node) const {
  if (batch_limit_ != 0 && total_ >= batch_limit_) return false;
  return !is_reached(limit_of_node(node), operations_, node);
}

bool ActionLimits::holds_back_migration(const model::GraphAction& action) const {
  return is_migration(action) &&
         std::any_of(kEndsOfMigration.begin(), kEndsOfMigration.end(), [&](std::string_view end) {
           return is_reached(migration_limit_, migrations_, attribute_of(action, end));
         });
}

void ActionLimits::add(const model::GraphAction& action) {
  if (action.kind != model::GraphActionKind::kResource) return;
  ++total_;
  ++operations_[executing_node(action)];
  if (!is_migration(action)) return;
  for (const std::string_view end : kEndsOfMigration) ++migrations_[attribute_of(action, end)];
}

}  // namespace systole::crmd
