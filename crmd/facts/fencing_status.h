#pragma once

#include <optional>
#include <string>
#include <vector>

#include "lib/corosync_conf/settings.h"
#include "lib/xml/element.h"
#include "policy/plan.h"
#include "policy/view/view.h"

namespace systole::crmd::facts {

/// The nodes that need a fence device: cluster nodes and remote nodes, but no guests.
std::vector<std::string> fence_targets(const policy::Status& status);

/// Adds to a view of the whole `cib` which nodes could not be fenced now, and who wins a split.
void add_fencing_status(const policy::Status& status, xml::Element cib,
                        const std::optional<corosync_conf::Settings>& corosync,
                        policy::view::View& view);

}  // namespace systole::crmd::facts
