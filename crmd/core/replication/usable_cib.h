#pragma once

#include "crmd/core/replication/replica.h"
#include "lib/base/peer_protocol.h"
#include "lib/base/result.h"
#include "lib/cib/request.h"

/// Keeps a controller from running on a CIB whose status it could not update.
///
/// Below protocol level 4, members refuse every change to a CIB whose feature set is above
/// cib::kFeatureSet. Such a CIB therefore exists only in a group at level 4: a controller that has
/// one offers no lower level, and no change creates one at a lower level.
namespace systole::crmd {

/// The levels that this controller can offer with its CIB.
base::ProtocolRange offered_levels(const Replica& replica, const base::ProtocolRange& supported);

/// Refuses a request after which the group could not run on the CIB, and which the document itself
/// would accept. All replicas come to the same verdict.
base::Result<void> check_stays_usable(const Replica& replica, const cib::Request& request);

/// Call it when the replica has been read from the disk or taken from a peer, before anything is
/// written. If a group at `level` cannot run on it, the controller exits and stays down, and the
/// result is false.
bool require_usable_cib(const ReplicaContext& state, base::ProtocolLevel level);

}  // namespace systole::crmd
