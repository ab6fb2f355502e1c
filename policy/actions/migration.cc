#include "lib/base/strings.h"
#include "policy/actions/course.h"
#include "policy/actions/planner.h"
#include "policy/status/queries.h"

namespace systole::policy {

/// A live migration keeps the service as it runs, so it cannot stand in for the restart that a
/// changed parameter needs. A connection is made anew on the target, with the new parameters.
bool Planner::is_redefined(RscId id, NodeId source) const {
  return !rsc(id).is_remote_connection && redefined_.contains({id, source});
}

bool Planner::may_migrate(RscId id, const Course& course) const {
  const Resource& resource = rsc(id);
  const PlacedResource& at = plan_.resource(id);
  if (!resource.allow_migrate || !at.managed || resource.failed || resource.start_pending) {
    return false;
  }
  const bool partial = course.partial_source && course.partial_target;
  if (!course.may_migrate || (!course.moving && !partial)) return false;
  if (!course.current || !course.target || is_redefined(id, *course.current)) return false;
  if (status_.snapshot->limited_status && !partial && !resource.is_remote_connection) return false;
  return !plan_.node(*course.current).unclean && !plan_.node(*course.target).unclean;
}

/// A guest that restarts would take along what has just migrated into it, without a record.
void Planner::wait_for_guest(ActionId migrate_to, NodeId target) {
  const Node& node = status_.node(target);
  if (!node.connection || !container_of_node(status_, target)) return;
  plan_.store({ResourceTask{*node.connection, Task::kStart}, migrate_to,
               effect::kGuestAllowed | effect::kUnrunnableBlocks});
}

void Planner::create_migration(RscId id, const Course& course) {
  const std::string source(status_.node(*course.current).name);
  const std::string target(status_.node(*course.target).name);
  const bool going_on = course.partial_source && course.partial_target;
  const auto mark = [&](ActionId action) {
    plan_.action(action).migratable = true;
    plan_.action(action).meta.emplace_back("migrate_source", source);
    plan_.action(action).meta.emplace_back("migrate_target", target);
  };
  if (const auto start = plan_.find(id, {.task = Task::kStart, .node = course.target})) {
    plan_.action(*start).pseudo = true;
    plan_.action(*start).migratable = true;
  }
  if (const auto stop = plan_.find(id, {.task = Task::kStop, .node = course.current})) {
    plan_.action(*stop).migratable = true;
  }
  std::optional<ActionId> to;
  if (!going_on) {
    to = request(id, Task::kMigrateTo, course.current, true);
    mark(*to);
    // The resource may already need the disk that the target is being unfenced for.
    if (needs_unfencing(id)) plan_.order(unfence(*course.target), *to, effect::kOrder);
    wait_for_guest(*to, *course.target);
    if (!rsc(id).is_remote_connection) {
      plan_.action(*to).meta.emplace_back("record-pending", "true");
    }
  }
  mark(request(id, Task::kMigrateFrom, course.target, true));
  const auto relate = [&](Task first, Task then, effect::Bits effects) {
    store(id, first, id, then, effects);
  };
  using namespace effect;
  if (going_on) {
    relate(Task::kMonitor, Task::kMigrateFrom, kOrder);
  } else {
    relate(Task::kMonitor, Task::kMigrateTo, kOrder);
    relate(Task::kMigrateTo, Task::kMigrateFrom, kOrder | kUnmigratableBlocks);
  }
  relate(Task::kMigrateFrom, Task::kStop, kOrder | kUnmigratableBlocks);
  relate(Task::kMigrateFrom, Task::kStart, kOrder | kUnmigratableBlocks | kElse);
}

}  // namespace systole::policy
