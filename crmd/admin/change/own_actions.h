#pragma once

#include <set>
#include <string>
#include <vector>

#include "crmd/prediction/prediction.h"

/// Tells what a change causes from what the cluster does anyway.
namespace systole::crmd::change {

using ResourceIds = std::set<std::string, std::less<>>;

/// The resources that the retry policy keeps trying. Nobody can predict when it does so, on which
/// node, and with what result.
ResourceIds retried_in(const prediction::Prediction& prediction);

ResourceIds fence_devices_in(const policy::view::View& view);

/// Removes from `changed` the attempts, and the starts behind them, that `unchanged` has too.
void drop_attempts(prediction::Prediction& changed, const prediction::Prediction& unchanged);

/// The predicted actions as sorted sentences, without reasons and instance numbers. Two predictions
/// with equal lists do the same.
std::vector<std::string> action_list(const prediction::Prediction& prediction,
                                     const ResourceIds& ignored = {});

/// The same without the actions that `unchanged` has too.
std::vector<std::string> own_actions(const prediction::Prediction& changed,
                                     const prediction::Prediction& unchanged,
                                     const ResourceIds& ignored);

}  // namespace systole::crmd::change
