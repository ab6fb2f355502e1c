#pragma once

#include "lib/base/result.h"
#include "lib/client/cib_client.h"

namespace systole::crmd::cibadmin {

/// Whether the upgrade has to end at pacemaker-3.9, because the cluster's sbd uses the libraries of
/// Pacemaker 2. They cannot read pacemaker-4.0, so sbd would stop following the cluster on all
/// nodes.
bool is_held_back_by_sbd(client::CibClient& cib);

/// Changes the CIB as cib::prepare_upgrade() says, so that the upgrade request `upgrade` loses no
/// value that is shared by `id-ref`. This is a request of its own because all replicas must apply
/// an upgrade alike, also those of older releases. Most configurations need no change.
base::Result<void> prepare_for_upgrade(client::CibClient& cib, const client::CibCall& upgrade);

}  // namespace systole::crmd::cibadmin
