#pragma once

#include <string>

#include "crmd/admin/machines/running_cluster.h"
#include "crmd/survey/core/service.h"

namespace systole::crmd::sync_command {

/// `systole sync SERVICE`: copies what the observer finds different from the serving node to the
/// standbys. Returns the exit code.
base::Result<int> sync_service(cli::Call& call, machines::Runner& runner,
                               machines::RunningCluster& cluster, const observer::Service& service);

}  // namespace systole::crmd::sync_command
