#pragma once

#include <string>
#include <vector>

#include "crmd/admin/machines/running_cluster.h"
#include "crmd/admin/services/service.h"

namespace systole::crmd::services {

/// The addresses of the cluster's services, and those of one that is about to be added or changed.
std::vector<std::string> service_addresses(machines::RunningCluster& cluster,
                                           const Service& planned);

}  // namespace systole::crmd::services
