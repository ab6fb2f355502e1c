#pragma once

#include <string>
#include <vector>

#include "agents/native/ip/claims.h"
#include "agents/native/ip/config.h"
#include "lib/netlink/addresses.h"
#include "lib/netlink/links.h"
#include "lib/netlink/routes.h"

/// Decides whose an entry in the kernel's list of addresses is. Nothing here asks the kernel.
///
/// A mistake has a price in both directions. A resource's address that is taken for the node's
/// stays after a stop, and a node's address that is taken for the resource's is removed.
namespace systole::native::ip {

enum class Owner {
  kResource,
  kMisplaced,  ///< the resource's, but `nic` names another interface
  kNode,
  kOther,  ///< another resource's, a hidden copy, or the same address in a separate network
};

/// What is known about the node, for one resource.
struct Survey {
  Identity identity;
  std::string resource{};
  bool noprefixroute = false;  ///< the parameter
  int nic = 0;                 ///< the index of the interface that `nic` names, or 0
  std::vector<netlink::InterfaceAddress> addresses{};  ///< all of the family
  Claims claims{};

  /// The following is read only if needs_evidence() holds for an entry.
  std::vector<netlink::Route> routes{};
  bool used_by_corosync = false;
  bool started_without_claim = false;  ///< by a release that wrote no claims

  /// Null if there is none.
  const Claim* claim_for(const netlink::InterfaceAddress& entry) const;
  /// Whether this agent has added the entry. An adopted entry says no more about its neighbours
  /// than an unclaimed one, so that the order of the probes does not matter.
  bool is_added(const netlink::InterfaceAddress& entry) const;
};

/// Whether the link is lo or a tunnel of lvs-realserver.
bool hides_addresses(const netlink::Link& link);

/// Whether owner_of() cannot decide by the claims and the link alone.
bool needs_evidence(const Survey& survey, const netlink::InterfaceAddress& entry,
                    const netlink::Link& link);

/// `entry` has the resource's address, and is on `link`.
Owner owner_of(const Survey& survey, const netlink::InterfaceAddress& entry,
               const netlink::Link& link);

}  // namespace systole::native::ip
