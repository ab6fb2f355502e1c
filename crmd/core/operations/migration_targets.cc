#include "crmd/core/operations/migration_targets.h"

#include "crmd/core/membership/membership.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"

namespace systole::crmd {

std::optional<std::string> recorded_target(const Replica& replica, const Operation& operation) {
  if (operation.task != "migrate_to") return std::nullopt;
  for (const auto& [name, target] : operation.parameters) {
    if (name != "CRM_meta_migrate_target") continue;
    std::string id = attribute_node_id(replica, target);
    if (!recorded_resource(replica, id, operation.resource)) break;
    return id;
  }
  return std::nullopt;
}

xml::Element latest_migration_to(const Replica& replica, const Operation& operation) {
  const xml::Element own = recorded_resource(replica, operation.node_id, operation.resource);
  const auto source = own ? own.attribute(kMigrationSource) : std::nullopt;
  if (!source) return {};
  const xml::Element record = recorded_resource(replica, *source, operation.resource);
  const std::string id = operation_key(operation.resource, "migrate_to", Milliseconds::zero());
  const xml::Element entry = record ? record.first_child("lrm_rsc_op", id) : record;
  return entry && entry.attribute("migrate_target") == operation.node ? entry : xml::Element();
}

void reprobe_on(const OperationContext& state, const std::string& node,
                const std::string& resource) {
  // The node's own controller asks too, because the DC may fail before its request is delivered.
  if (coordinator_of(state.agreement, state.members) != state.self() &&
      node != node_name(state.replica, state.self()))
    return;
  message::Resource order;
  order.now = state.now;
  order.request.task = ResourceRequest::Task::kForget;
  order.request.node = node;
  order.request.resource = resource;
  order.request.cib_only = true;
  state.multicast(order);
  state.operations.requested_probes.emplace(node, resource);
  state.report(report::PlanNeeded{Urgency::kHard});
}

}  // namespace systole::crmd
