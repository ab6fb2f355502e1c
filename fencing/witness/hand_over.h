#pragma once

#include <functional>
#include <string>

#include "fencing/witness/core/record.h"
#include "lib/base/result.h"

namespace systole::witness {

using CallRecord = std::function<RecordResult(const RecordCall&)>;

/// Replaces a working record without a gap. It copies `present` to `next`, which must not exist,
/// and then names `next_id` in it as the successor. That one write makes both guards change over.
/// After an error, the write may or may not have taken effect, and both are safe.
base::Result<void> hand_over(const CallRecord& present, const CallRecord& next,
                             const std::string& next_id);

}  // namespace systole::witness
