#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "agents/executor/core/types.h"
#include "lib/model/pauses.h"

namespace systole::executor {

/// Keeps the health checks from failing because of a pause (lib/model/pauses.h). It covers all
/// checks of the node, because a web server's check also fails while the database of another
/// service pauses.
class PausedChecks {
 public:
  explicit PausedChecks(std::string folder = std::string(model::kPausesFolder))
      : folder_(std::move(folder)) {}

  void before_run(const Agent& agent, const Operation& operation, Milliseconds now);
  /// Returns success for a check that fails during a pause or soon after it. If that goes on for a
  /// minute, the result is "degraded", because the pause may not be the cause.
  AgentResult after_run(const Agent& agent, const Operation& operation, AgentResult result,
                        Milliseconds now);

 private:
  bool is_paused(Milliseconds now);

  std::string folder_;
  std::optional<Milliseconds> last_pause_;       ///< when a check last met one
  std::map<std::string, Milliseconds> excused_;  ///< the failing checks, and since when
};

}  // namespace systole::executor
