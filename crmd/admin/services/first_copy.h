#pragma once

#include "crmd/admin/machines/step.h"
#include "crmd/admin/services/node_work.h"

namespace systole::crmd::services {

/// Waits until `source` has carried out model::kAlignmentOrder, and the other online nodes have
/// its files and accounts. Until then, a failover would start the service without its settings.
///
/// The step announces itself only after a minute. It fails if the copy makes no progress for two
/// minutes, or takes over half an hour. It does not wait for a file that a node has refused, for
/// a pause that a person has caused, or for a node that `nodes` could not reach.
machines::Step await_first_copy(machines::Machine& source, Nodes& nodes);

}  // namespace systole::crmd::services
