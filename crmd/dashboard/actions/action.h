#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "lib/base/result.h"

namespace systole::crmd::dashboard {

/// The broker ends a login after this time, whatever the server has asked for.
inline constexpr std::chrono::hours kLongestLogin{12};

/// One of the everyday commands of `systole`.
struct Action {
  std::string verb;
  std::vector<std::string> arguments{};
  /// The id of the plan to commit. Without one, the action is only planned.
  std::string plan{};
  bool force = false;
};

/// The arguments of `systole` for an action. It prints JSON, and its progress on descriptor 3.
/// kInvalidArgument for a verb that the dashboard does not offer, or a word that is not a name.
base::Result<std::vector<std::string>> command_arguments(const Action& action);

}  // namespace systole::crmd::dashboard
