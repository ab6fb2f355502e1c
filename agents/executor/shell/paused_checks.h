#pragma once

#include <optional>
#include <set>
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

  /// Whether the operation is a check that must count as passed, without a run.
  bool skips(const Agent& agent, const Operation& operation, Milliseconds now);
  /// A program may need time to answer after its pause. Returns success for such a failure.
  AgentResult after_run(const Agent& agent, const Operation& operation, AgentResult result,
                        Milliseconds now);

 private:
  bool is_paused(Milliseconds now);

  std::string folder_;
  std::optional<Milliseconds> last_pause_;  ///< when a check last met one
  std::set<std::string> excused_;           ///< the checks that have been failing since then
};

}  // namespace systole::executor
