#pragma once

#include <string>

#include "lib/xml/element.h"
#include "policy/status/status.h"

namespace systole::crmd::dashboard {

/// Appends the ha_cluster_pacemaker_* series as ha_cluster_exporter 1.3 reports them, including
/// the oddities that doc/api/metrics.md lists. LastChange has config_last_change.
void append_pacemaker_series(std::string& out, xml::Element cib, const policy::Status& status);

}  // namespace systole::crmd::dashboard
