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

/// `ids` and all resources that are in one top-level resource with any of them.
ResourceIds with_relatives(ResourceIds ids, const policy::view::View& view);

/// The `retried` resources, and those of their relatives that have started, stopped or moved
/// between the two views. An attempt first starts the earlier members of a group.
ResourceIds moved_by_attempts(const ResourceIds& retried, const policy::view::View& earlier,
                              const policy::view::View& present);

/// Whether `unchanged` has the step too. The node of a start or recovery does not count, because
/// any change of the load can alter it.
bool happens_anyway(const prediction::Step& step, const prediction::Prediction& unchanged);

/// Removes and returns the steps of `changed` that happen anyway, unless they concern an
/// `edited` resource and are more than an attempt, or a start behind one.
std::vector<prediction::Step> take_background(prediction::Prediction& changed,
                                              const prediction::Prediction& unchanged,
                                              const ResourceIds& edited);

/// The predicted actions as sorted sentences, without reasons and instance numbers. Two predictions
/// with equal lists do the same.
std::vector<std::string> action_list(const prediction::Prediction& prediction,
                                     const ResourceIds& ignored = {});

/// The same without the actions that `unchanged` has too.
std::vector<std::string> own_actions(const prediction::Prediction& changed,
                                     const prediction::Prediction& unchanged,
                                     const ResourceIds& ignored);

}  // namespace systole::crmd::change
