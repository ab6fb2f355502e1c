#pragma once

#include <string>
#include <vector>

#include "crmd/core/operations/operation_state.h"

/// A refresh erases records so that probes replace them. Nothing can be probed on a node that is
/// offline, but a node that was stopped in maintenance still runs its services. Without their
/// records they would start elsewhere too. The controller that gets the request leaves these
/// records out.
namespace systole::crmd {

/// Whether the record is that of a service that may run on when its node's cluster manager ends.
/// Fence devices and connections do not.
bool may_outlast_manager(xml::Element lrm_resource);

/// Whether the status in `cib` says that the node may run such a service.
bool keeps_services(xml::Element cib, NodeNumber node);

struct NarrowedRequest {
  std::vector<ResourceRequest> parts;  ///< what remains to be sent to the group
  std::string notice;                  ///< says what was left out; empty if nothing was
};

/// Removes from a client's request whatever would erase such a record.
NarrowedRequest spare_offline_records(const OperationContext& state,
                                      const ResourceRequest& request);

}  // namespace systole::crmd
