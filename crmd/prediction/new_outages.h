#pragma once

#include <string>
#include <vector>

#include "crmd/prediction/prediction.h"

namespace systole::crmd::prediction {

/// A clause for each service that is down in `outcome`, but would run if the cluster stayed
/// `unchanged`. Fence devices and resources that are stopped on purpose do not count.
std::vector<std::string> new_outages(const Prediction& outcome, const model::Snapshot& unchanged);

}  // namespace systole::crmd::prediction
