#pragma once

#include <functional>
#include <map>
#include <optional>

#include "agents/executor/core/types.h"
#include "lib/witness/board.h"

namespace systole::executor {

/// Postpones operations while the node has no lease from its witness. An expired address or a
/// frozen unit is then no failure (rule 7 in doc/internals/witness.md).
class Hold {
 public:
  /// Reads the guard's board.
  Hold();
  explicit Hold(std::function<std::optional<witness::Board>()> read) : read_(std::move(read)) {}

  /// Returns the result to report instead of running the agent.
  std::optional<AgentResult> before_run(RunId run, const Operation& operation);

  AgentResult after_run(RunId run, const Operation& operation, AgentResult result);

 private:
  struct Start {
    RunId run;
    std::int64_t lapses = 0;
  };

  struct WaitingStart {
    std::string order;  ///< Operation::user_data
    std::string last_fencing;
  };

  std::function<std::optional<witness::Board>()> read_;
  std::map<std::string, WaitingStart> waiting_;  ///< by resource
  std::map<std::string, Start> starts_;          ///< by resource, which has one run at a time
};

}  // namespace systole::executor
