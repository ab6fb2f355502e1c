#include "crmd/core/transition/action_limits.h"

#include <algorithm>
#include <array>

#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/transition/coordination.h"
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

bool is_migration(std::string_view task) {
  return task == "migrate_to" || task == "migrate_from";
}

bool is_reached(std::size_t limit, const std::map<std::string, std::size_t, std::less<>>& counts,
                std::string_view node) {
  const auto count = counts.find(node);
  return limit != 0 && count != counts.end() && count->second >= limit;
}

}  // namespace

ActionLimits::ActionLimits(const TransitionContext& state, const model::TransitionGraph& graph)
    : state_(state),
      batch_limit_(limit_of(graph.batch_limit)),
      node_limit_(limit_of(cluster_property(state.replica, "node-action-limit", "0"))),
      migration_limit_(limit_of(graph.migration_limit)) {
  for (const auto& [number, running] : state.coordination.running) {
    for (const model::GraphAction* action : running.transition.outstanding()) add(*action);
  }
  for (const auto& [key, flight] : state.operations.in_flight) {
    if (!awaits_operation(state, key)) add_in_flight(flight);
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

std::optional<model::Text> ActionLimits::full_end_of(const model::GraphAction& action) const {
  if (!is_migration(action.operation)) return std::nullopt;
  for (const std::string_view end : kEndsOfMigration) {
    const model::Text node = attribute_of(action, end);
    if (is_reached(migration_limit_, migrations_, node)) return node;
  }
  return std::nullopt;
}

bool ActionLimits::holds_back_migration(const model::GraphAction& action) const {
  return full_end_of(action).has_value();
}

std::optional<model::Wait> ActionLimits::reached_by(const model::GraphAction& action) const {
  using enum model::WaitReason;
  if (action.kind != model::GraphActionKind::kResource) return std::nullopt;
  if (const std::optional<model::Text> end = full_end_of(action)) {
    return model::Wait{
        .reason = kMigrationLimit, .node = std::string(*end), .limit = migration_limit_};
  }
  const model::Text node = executing_node(action);
  if (has_room(node)) return std::nullopt;
  const std::size_t limit = limit_of_node(node);
  if (!is_reached(limit, operations_, node))
    return model::Wait{.reason = kBatchLimit, .limit = batch_limit_};
  return model::Wait{.reason = kNodeActionLimit, .node = std::string(node), .limit = limit};
}

void ActionLimits::add(const model::GraphAction& action) {
  if (action.kind != model::GraphActionKind::kResource) return;
  ++total_;
  ++operations_[std::string(executing_node(action))];
  if (!is_migration(action.operation)) return;
  for (const std::string_view end : kEndsOfMigration) {
    ++migrations_[std::string(attribute_of(action, end))];
  }
}

void ActionLimits::add_in_flight(const InFlight& flight) {
  ++total_;
  ++operations_[node_name(state_.replica, flight.target)];
  if (!is_migration(flight.operation.task)) return;
  for (const auto& [name, value] : flight.operation.parameters) {
    if (std::ranges::count(kEndsOfMigration, name) != 0) ++migrations_[value];
  }
}

}  // namespace systole::crmd
