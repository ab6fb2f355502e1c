#include "crmd/core/transition/unit_timeouts.h"

#include "crmd/core/replication/change.h"
#include "crmd/core/replication/replica.h"
#include "crmd/core/wire/operation.h"
#include "lib/cib/attribute_sets.h"
#include "lib/model/unit_limits.h"

namespace systole::crmd {

void extend_to_unit_limit(const Replica& replica, Operation& operation) {
  if (operation.standard != "systemd" && operation.standard != "service") return;
  xml::Element owner = node_state(replica, operation.node_id);
  if (owner) owner = owner.first_child("transient_attributes");
  if (!owner) return;
  cib::Values values;
  for (const xml::Element set : owner.children("instance_attributes"))
    cib::collect_values(owner, set, values);
  const base::Milliseconds limit =
      model::unit_limit(values[model::kUnitLimitsAttribute], operation.type, operation.task);
  if (limit <= operation.timeout) return;
  operation.timeout = limit;
  for (auto& [name, value] : operation.parameters) {
    if (name == "CRM_meta_timeout") value = base::cat(limit.count());
  }
}

}  // namespace systole::crmd
