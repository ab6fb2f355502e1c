#pragma once

#include <map>
#include <optional>
#include <string>

#include "crmd/facts/fence_routes.h"
#include "lib/corosync_conf/settings.h"
#include "lib/model/witness.h"
#include "lib/xml/element.h"
#include "policy/status/status.h"
#include "policy/view/view.h"

namespace systole::crmd::facts {

/// An entry for each online cluster node, by its name. It is empty if the node has published no
/// report that this release can read.
std::map<std::string, std::optional<model::WitnessReport>> read_witness_reports(xml::Element cib);

/// Whether a power device or sbd is configured for each cluster node.
bool has_devices_beside_witness(const FenceRoutes& fencing);

/// The nodes that could win a split if both reached the witness. A node that runs all services
/// asks first. Otherwise the guards compare weights that the CIB does not have, so both are named.
std::vector<std::string> witness_winners(const policy::Status& status,
                                         const policy::view::View& view,
                                         const FenceRoutes& fencing);

/// Adds the witness to a view of `cib`, if the cluster property or a node's report shows one.
void add_witness_status(xml::Element cib, const std::optional<corosync_conf::Settings>& corosync,
                        policy::view::View& view);

/// The first model::WitnessReport::shared_link that a node reports; empty if there is none.
std::string find_shared_link(const policy::Status& status);

}  // namespace systole::crmd::facts
