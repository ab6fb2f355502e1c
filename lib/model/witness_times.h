#pragma once

#include <algorithm>
#include <chrono>

#include "lib/base/duration.h"

/// The times of the witness's lease. A node may serve for one *term* after a question that its peer
/// or the witness has confirmed. The term follows from Corosync's tolerance, and the other times
/// from the term.
namespace systole::model {

/// The term of release 0.6. No lease is longer while a node may run that release.
inline constexpr base::Milliseconds kFixedTerm = std::chrono::seconds(4);
/// A node that boots does not know which leases it has confirmed, and assumes this length.
inline constexpr base::Milliseconds kLongestTerm = std::chrono::seconds(20);
inline constexpr base::Milliseconds kShortestTerm{600};
/// The kernel counts the lifetime of an address in whole seconds. Without this allowance, a term of
/// 2 s would give it only one.
inline constexpr base::Milliseconds kLifetimeAllowance{50};

/// With its margin, the lease of a dead node ends when Corosync has detected the loss.
constexpr base::Milliseconds term_for(base::Milliseconds tolerance) {
  return std::clamp(tolerance * 2 / 3, kShortestTerm, kLongestTerm);
}

/// The time between two questions, and between two reads of the record.
constexpr base::Milliseconds question_interval(base::Milliseconds term) {
  return term / 4;
}

/// If both nodes are alive, the one that runs less asks for the record this much later.
constexpr base::Milliseconds head_start(base::Milliseconds term) {
  return term / 4;
}

/// A node counts as fenced this long after its last confirmation.
constexpr base::Milliseconds term_with_margin(base::Milliseconds term) {
  return term * 3 / 2 + kLifetimeAllowance;
}

}  // namespace systole::model
