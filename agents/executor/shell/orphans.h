#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "agents/executor/core/effect.h"

namespace systole::executor {

/// Keeps a recovery from colliding with the workers of a daemon that has just died. PostgreSQL, for
/// example, cannot start while a backend of the old server finishes its statement.
///
/// A monitor is never delayed. A stop or a start runs at once, because many agents end the workers
/// themselves, but its failure is inconclusive while they live. A notification or a demotion waits
/// for them: agents restart a crashed database there, and do not report whether that worked.
///
/// Workers may live for ever, so they are ignored 20 s after the death, or after half of the
/// operation's timeout. All times are those of the steady clock.
class Orphans {
 public:
  /// A process of the resource has exited. `layout` is its process::memory_layout().
  void note_exit(const std::string& resource, const std::string& layout, Milliseconds now);
  /// A monitor has found the resource active, so its remaining processes are no orphans.
  void forget(const std::string& resource) { deaths_.erase(resource); }

  /// Call it before each run. If it returns a result, the agent must not be started.
  std::optional<AgentResult> before_run(const StartAgent& start, Milliseconds now);
  /// Call it with the result of each run, and use the one that it returns.
  AgentResult after_run(RunId run, AgentResult result);

 private:
  struct Death {
    std::string layout;
    Milliseconds at;
  };

  std::map<std::string, Death> deaths_;  ///< the last one of each resource
  std::set<RunId> beside_orphans_;       ///< starts and stops that began while workers lived
};

}  // namespace systole::executor
