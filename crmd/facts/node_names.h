#pragma once

#include "lib/corosync_conf/settings.h"
#include "lib/model/snapshot.h"

/// A nodelist may have only addresses. The cluster then knows each node by its host name.
namespace systole::crmd::facts {

/// Whether the node's name is only its first address.
bool is_unnamed(const corosync_conf::Node& node);

/// `settings` in which each unnamed node has the name of the CIB's node with the same id. A node
/// without a `nodeid` also gets the id that Corosync has derived from its IPv4 address.
corosync_conf::Settings with_cib_names(corosync_conf::Settings settings,
                                       const model::Snapshot& snapshot);

}  // namespace systole::crmd::facts
