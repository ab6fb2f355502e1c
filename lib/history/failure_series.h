#pragma once

#include <cstddef>
#include <vector>

#include "lib/history/event.h"

namespace systole::history {

/// Failures of one resource that follow each other closely. The numbers are positions in a list of
/// events, ascending.
struct FailureSeries {
  std::vector<std::size_t> failures;    ///< never empty
  std::vector<std::size_t> recoveries;  ///< the successful starts that directly follow a failure
  std::size_t most_on_one_node = 0;     ///< of the failures

  /// Fewer failures may be unrelated.
  bool is_loop() const { return failures.size() >= 3 && most_on_one_node >= 2; }
};

/// `events` are ascending.
std::vector<FailureSeries> find_failure_series(const std::vector<Event>& events);

}  // namespace systole::history
