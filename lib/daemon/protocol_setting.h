#pragma once

#include "lib/base/peer_protocol.h"
#include "lib/base/result.h"

namespace systole::daemon {

/// The peer protocol levels that this node offers: all that this release supports, unless the
/// environment variable SYSTOLE_PEER_PROTOCOL narrows them. Returns kInvalidArgument if the
/// variable is malformed or if this release does not support its highest level.
base::Result<base::ProtocolRange> offered_protocol();

}  // namespace systole::daemon
