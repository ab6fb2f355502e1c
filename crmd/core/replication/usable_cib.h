#pragma once

#include "crmd/core/replication/replica.h"
#include "lib/base/result.h"
#include "lib/cib/request.h"

/// Keeps a controller from running on a CIB whose status it could not update.
namespace systole::crmd {

/// Refuses a request after which the group could not run on the CIB, and which the document itself
/// would accept. All replicas come to the same verdict.
base::Result<void> check_stays_usable(const Replica& replica, const cib::Request& request);

/// Call it when the replica has been read from the disk or taken from a peer, before anything is
/// written. If the group cannot run on it, the controller exits and stays down, and the
/// result is false.
bool require_usable_cib(const ReplicaContext& state);

}  // namespace systole::crmd
