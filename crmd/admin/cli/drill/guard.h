#pragma once

#include <string>
#include <vector>

#include "crmd/facts/source.h"

/// A process on each node that ends the drill cleanly if its driver is killed or goes down, and
/// that takes the drill over when the driver's own node is to be fenced.
namespace systole::crmd::drill_command {

/// As the first argument, it makes `systole drill` a guard. No resource can have this name.
inline constexpr std::string_view kGuardWord = "@guard";

struct GuardOrder {
  std::int64_t drill = 0;  ///< Record::time
  std::string driver{};
  std::string node{};  ///< on which the guard runs
  base::Milliseconds timeout{};
};

/// The arguments of `systole` for a guard.
std::vector<std::string> guard_arguments(const GuardOrder& order);

/// Greets and answers on the standard streams as nodes::serve() does, until the input ends. A
/// detached child does the guarding.
base::Result<int> run_guard(const facts::Source& source, const std::vector<std::string>& arguments);

}  // namespace systole::crmd::drill_command
