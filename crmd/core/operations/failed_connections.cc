#include "crmd/core/operations/failed_connections.h"

#include <string>
#include <string_view>

#include "crmd/core/operations/history_entry.h"
#include "crmd/core/operations/migration_targets.h"
#include "crmd/core/operations/remote_nodes.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "lib/cib/sections.h"
#include "lib/xml/element.h"

namespace systole::crmd {
namespace {

/// Whether plans need no failed connection to know that the remote node has to be connected or
/// fenced before its resources start elsewhere.
bool is_recovered_without_failure(const Replica& replica, std::string_view name) {
  const xml::Element configured =
      cib::find_section(replica.document.root(), *cib::section_named("resources"));
  const xml::Element node = node_state(replica, name);
  // The failed connection of a guest is the reason to restart its machine.
  if (!node || !configured || !xml::find(configured, "primitive", name)) return false;
  if (node.attribute_or("node_fenced", "0") != "0") return true;
  const xml::Element records = recorded_resources(replica, name);
  if (!records) return false;
  for (const xml::Element record : records.children("lrm_resource")) {
    if (is_recorded_as_active(record)) return true;
  }
  return false;
}

}  // namespace

void forget_own_failed_connections(const OperationContext& state) {
  const xml::Element records = recorded_resources(state.replica, node_id(state.self()));
  if (!records) return;
  for (const xml::Element record : records.children("lrm_resource")) {
    const bool failed =
        is_connection(record) && may_be_running(record) && !is_recorded_as_active(record);
    if (failed && is_recovered_without_failure(state.replica, record.id()))
      reprobe_on(state, node_name(state.replica, state.self()), std::string(record.id()));
  }
}

}  // namespace systole::crmd
