#pragma once

#include <string>

#include "lib/base/result.h"
#include "lib/remote/tls.h"

/// What the cluster and its remote nodes must agree on.
namespace systole::remote {

/// The TCP port of remote nodes: PCMK_remote_port, or 3121.
std::string node_port();

/// Reads the file that PCMK_authkey_location names, or the default one. kNoSuchFile if it is
/// unreadable or empty.
Result<SharedKey> read_node_key();

/// The attribute by which a controller and Systole's remote daemon name a session that outlasts a
/// connection. In a registration it is kNewSession, or the name of the session to resume. The reply
/// has the name if the daemon grants the request. Pacemaker's programs ignore it.
inline constexpr const char* kSessionAttribute = "systole_session";
inline constexpr const char* kNewSession = "new";

}  // namespace systole::remote
