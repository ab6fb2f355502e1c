#pragma once

#include <string>
#include <vector>

#include "crmd/prediction/prediction.h"

namespace systole::crmd::prediction {

/// A clause for each service that is down in `outcome`, but would run if the cluster stayed
/// `unchanged`. Fence devices and resources that are stopped on purpose do not count, and neither
/// do a failed resource that enters maintenance and the `accepted` resources.
std::vector<std::string> new_outages(const Prediction& outcome, const model::Snapshot& unchanged,
                                     const std::vector<std::string>& accepted = {});

/// A clause for each primitive that is still active on `node` in `view`.
std::vector<std::string> staying_on(const policy::view::View& view, const std::string& node);

}  // namespace systole::crmd::prediction
