#include "crmd/core/operations/shutdown_locks.h"

#include <vector>

#include "crmd/core/operations/history_entry.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_state.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

constexpr std::string_view kLock = "shutdown-lock";

bool is_locked(xml::Element lrm_resource) {
  return base::parse_integer<std::int64_t>(lrm_resource.attribute_or(kLock, "")).value_or(0) != 0;
}

}  // namespace

void record_lock(const Replica& replica, const OperationResult& result, std::int64_t ordered,
                 xml::Element lrm_resource) {
  const Operation& operation = result.operation;
  if (operation.task == "stop") {
    // What could not be stopped may still run there, and is no matter of waiting.
    if (ordered != 0 && !is_failure(result)) lrm_resource.set_attribute(kLock, ordered);
    return;
  }
  const xml::Element recorded = recorded_resource(replica, operation.node_id, operation.resource);
  if (recorded && is_locked(recorded) && is_recorded_as_active(lrm_resource)) {
    lrm_resource.set_attribute(kLock, "0");
  }
}

xml::Document locks_for(const Replica& replica, NodeNumber node) {
  xml::Document status = xml::Document::create("status");
  xml::Element lrm = append_node_state(replica, status.root(), node).append("lrm");
  lrm.set_attribute("id", node_id(node));
  xml::Element locks = lrm.append("lrm_resources");
  const xml::Element resources = recorded_resources(replica, node_id(node));
  if (!resources) return status;
  for (const xml::Element resource : resources.children("lrm_resource")) {
    if (is_locked(resource)) locks.append_copy(resource).remove_children();
  }
  return status;
}

void restore_locks(const OperationContext& state, NodeNumber node, const xml::Document& locks) {
  const xml::Element resources =
      locks.root().first_child("node_state").first_child("lrm").first_child("lrm_resources");
  std::vector<xml::Element> recorded;
  for (const xml::Element resource : resources.children("lrm_resource")) {
    if (recorded_resource(state.replica, node_id(node), resource.id()))
      recorded.push_back(resource);
  }
  for (xml::Element resource : recorded) resource.remove();
  if (resources.first_child()) modify_status(state, locks, Cause::kOutside);
}

}  // namespace systole::crmd
