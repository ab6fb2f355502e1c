#pragma once

#include <string>

#include "lib/base/result.h"
#include "lib/xml/element.h"

namespace systole::crmd {

/// What a client on a remote node asks of a daemon of the cluster.
struct ProxiedRequest {
  std::string service;  ///< cib_rw, attrd ...
  std::string node;     ///< the remote node
  std::string user;     ///< of the client, as the remote node says
  xml::Element message;
};

/// The message as this node's daemon is to get it: in the user's name, and about the remote node
/// where the client means its own. kPermission for what only clients on the cluster's nodes may
/// ask: what ends daemons there, and what an ordinary user may not do that the daemon cannot tell
/// from us.
base::Result<std::string> adapt(ProxiedRequest request);

}  // namespace systole::crmd
