#pragma once

#include "lib/base/result.h"
#include "lib/netlink/ipvs/table.h"

/// IPVS accepts connection entries from anybody who can send to its multicast group. The kernel's
/// IPsec therefore encrypts and authenticates that group, with keys that follow from Corosync's.
/// WireGuard cannot carry multicast to more than one peer.
namespace systole::lvs {

/// Installs the policies and keys, unless it has done so for this group and key. It does nothing in
/// a cluster without a key, whose Corosync accepts anybody too.
base::Result<void> protect_sync(const ipvs::Endpoint& group);

/// For the time after the synchronisation has stopped.
base::Result<void> end_sync_protection();

}  // namespace systole::lvs
