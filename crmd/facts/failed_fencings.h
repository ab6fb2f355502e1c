#pragma once

#include <vector>

#include "crmd/facts/source.h"
#include "lib/client/fencer_message.h"

namespace systole::crmd::facts {

/// The nodes whose latest fencing or unfencing has failed, from the history of a fencer.
FailedFencings failed_fencings_in(const std::vector<client::FenceEvent>& history);

/// Asks this node's fencer, for at most three seconds; for the past it reads the history. Empty
/// for other sources and after an error, because the status is useful without them.
FailedFencings read_failed_fencings(const Source& source);

}  // namespace systole::crmd::facts
