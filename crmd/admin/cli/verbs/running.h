#pragma once

#include <string>
#include <vector>

#include "crmd/admin/change/application.h"

namespace systole::crmd::verbs {

/// Ends `start` or `restart`: waits for the cluster, and reports a difference for each of the
/// resources that does not run. A correct prediction is not enough, because it may be an outage.
/// Nothing is checked for a file, with --no-wait, or if the command was refused or has timed out.
base::Result<int> finish_if_running(const cli::Call& call, change::Application& application,
                                    const std::vector<std::string>& ids);

/// `systole move` with these arguments. `remark` is a further sentence for the plan.
base::Result<int> move(change::Application& application, const std::vector<std::string>& arguments,
                       const std::string& remark = "");

}  // namespace systole::crmd::verbs
