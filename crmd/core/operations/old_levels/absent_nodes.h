#pragma once

#include <map>

#include "crmd/core/membership/membership_state.h"
#include "crmd/core/operations/operation_state.h"
#include "lib/xml/element.h"

/// A partition acts as soon as it has quorum, but its generation counts only when a majority of
/// disks has stored it. Until then its status can lose against an older one, which may say that a
/// node is down although that node has run services since.
namespace systole::crmd {

/// Call it when this node has taken over another replica, with the CIB and the peers of its own.
/// If its partition has had quorum more recently, it asks the group to doubt the resources that
/// it knew on absent nodes. The DC waits for this node's report, and then fences those nodes.
void report_absent_nodes(const OperationContext& state, xml::Element old_cib,
                         const std::map<NodeNumber, Peer>& old_peers);

}  // namespace systole::crmd
