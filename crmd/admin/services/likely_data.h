#pragma once

#include <set>
#include <string>

#include "crmd/admin/machines/machine.h"
#include "crmd/survey/core/service.h"

namespace systole::crmd::services {

/// The directories outside of the cluster's mounts in which the service's units keep data by
/// convention, such as /var/lib/redis for /etc/redis. Before the observer has watched a service, it
/// knows only the files that are open, and many programs have none open while they are idle.
std::set<std::string> likely_data_directories(machines::Machine& node,
                                              const observer::Service& service,
                                              const observer::ClusterFacts& cluster);

}  // namespace systole::crmd::services
