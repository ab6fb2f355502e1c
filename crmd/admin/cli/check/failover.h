#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/admin/cli/check/facts.h"

namespace systole::crmd::check_command {

struct Phase {
  std::string_view name;  ///< "detection", "membership", "fence-delay", "fencing" or "start"
  /// Nothing if no setting fixes the time and it was never measured.
  std::optional<Milliseconds> expected;
  /// The longest time that the settings allow for one attempt; nothing if they are unknown.
  std::optional<Milliseconds> limit;
  std::string setting;  ///< what determines the time
};

/// The time from the sudden loss of a node until its resources run elsewhere. It assumes the node
/// that takes longest to fence, and that this node ran the longest chain of resources.
struct Failover {
  std::vector<Phase> phases;

  /// The sum of the phases that have an expected time.
  Milliseconds expected() const;
  /// Whether every phase has an expected time.
  bool complete() const;
  /// The phase with the longest expected time; null if none has one above zero.
  const Phase* dominant() const;
};

Failover estimate_failover(const Facts& facts);

}  // namespace systole::crmd::check_command
