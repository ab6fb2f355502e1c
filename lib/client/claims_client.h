#pragma once

#include <string>
#include <vector>

#include "lib/base/result.h"

/// Asks this node's controller about the claims of the interlock. Errors: those of a connection,
/// kPermission, and kBusy with the controller's reason.
namespace systole::client {

/// A resource that may be running on a node.
struct Claim {
  std::string node;
  std::string resource;
  std::string agent;
  bool promoted = false;
  bool pinned = false;   ///< an operation may still start it
  bool assumed = false;  ///< nobody has looked since the node's claims were lost
  bool deleted = false;  ///< the resource is no longer configured
  bool node_down = false;
};

struct ClaimList {
  std::vector<Claim> claims;               ///< ordered by resource and node
  std::vector<std::string> unknown_nodes;  ///< these may run anything
};

base::Result<ClaimList> list_claims();

/// Declares that the resource does not run on the node. If it does, it can be started twice.
base::Result<void> release_claim(const std::string& resource, const std::string& node);

}  // namespace systole::client
