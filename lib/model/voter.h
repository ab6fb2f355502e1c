#pragma once

#include <string_view>

namespace systole::model {

/// A permanent node attribute. If it is true, the node runs no resource and needs only Corosync.
/// The cluster neither probes it, nor waits for it, nor fences it for being unseen.
inline constexpr std::string_view kOnlyVotesAttribute = "only-votes";

}  // namespace systole::model
