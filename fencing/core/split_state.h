#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "fencing/core/event.h"
#include "fencing/core/profile.h"

namespace systole::fencing {

/// A run that is held back because its target may fence this node too; see split.h.
struct Hold {
  Schedule schedule{};
  Profile profile{};
  milliseconds delay{0};  ///< the least time for which the device must have answered
  std::size_t route = 0;
  bool has_fallback = false;   ///< a silent device makes way for the next level
  bool is_repetition = false;  ///< see preflight.h
  milliseconds patience{0};    ///< the attempt fails after a silence of this length
  SteadyTime since{};

  Action query = Action::kStatus;  ///< of the next poll
  milliseconds poll_timeout{0};
  SteadyTime polled_at{};
  std::optional<SteadyTime> answered_at{};
  int failures = 0;                 ///< polls that have failed since the last answer
  std::optional<SteadyTime> due{};  ///< absent while the device is silent
};

/// The end of a query that has run ahead of its level; see scouts.h.
struct ScoutReport {
  SteadyTime at{};
  ActionResult result{};
};

/// This node runs the witness's step of an operation; see witness.h.
struct WitnessAttempt {
  std::uint32_t attempt = 0;
  SteadyTime since{};
  std::optional<std::string> ordered_boot{};  ///< the target was a member, and is to end this boot
};

/// What this node knows about a split of two nodes. It is neither replicated nor stored.
struct Split {
  bool alone = false;
  SteadyTime since{};  ///< when this fencer was last left alone; the turns count from here
  Standing standing = Standing::kIdle;
  bool lacks_service_network = false;
  std::map<RunId, Hold> holds;  ///< each of these runs exists, and is in the phase kDelayed
  /// The operation and route that have last used a turn. Their further devices do not wait again.
  std::pair<std::string, std::size_t> started_route;
  std::string scouted_operation;
  std::map<std::string, ScoutReport> scout_reports;        ///< of that operation, by device
  std::map<std::string, WitnessAttempt> witness_attempts;  ///< by operation
};

}  // namespace systole::fencing
