#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "crmd/core/wire/effect.h"
#include "crmd/core/wire/event.h"
#include "crmd/shell/storage/plan_inputs.h"
#include "crmd/shell/storage/save_queue.h"
#include "crmd/shell/worker.h"
#include "crmd/shell/worker_watch.h"
#include "lib/model/graph.h"
#include "lib/model/snapshot.h"
#include "lib/xml/document.h"

namespace systole::daemon {
class EventLoop;
}

namespace systole::crmd {

/// Runs the policy engine beside the event loop, and keeps the inputs of its plans. If the policy
/// engine hangs, the process exits, so that another node becomes the DC.
class Planner {
 public:
  using Calculate = std::function<base::Result<model::TransitionGraph>(const model::Snapshot&)>;
  using Done = std::function<void(const event::PlanReady&)>;

  /// `calculate` runs in another thread, `done` in the loop's. `loop` outlives this.
  Planner(daemon::EventLoop& loop, std::string directory, Calculate calculate, Done done);

  /// Plans for `cib` as it is now. A request that has not begun when the next one comes is dropped
  /// without an answer.
  void plan(const effect::Plan& request, xml::Element cib);

  /// What a client asked to be calculated.
  struct Answer {
    std::string graph;        ///< transition_graph element; an empty one when the input is no use
    std::string saved_input;  ///< the file that holds the input
  };
  void calculate_for_client(std::string cib, std::int64_t now,
                            std::function<void(Answer)> answered);

 private:
  struct Job {
    effect::Plan request;
    base::Result<model::Snapshot> snapshot;
    std::string cib;
  };

  void plan_pending();
  base::Result<model::TransitionGraph> calculate(const base::Result<model::Snapshot>& snapshot);
  void save(InputSeries series, std::string cib, std::int64_t now);
  void save_next();

  daemon::EventLoop& loop_;
  Calculate calculate_;
  std::shared_ptr<Done> done_;
  std::mutex mutex_;
  std::optional<Job> pending_;  ///< guarded by mutex_
  PlanInputs inputs_;           ///< of the files' thread
  static constexpr std::size_t kUnsavedMax = 4;
  SaveQueue unsaved_{kUnsavedMax};
  std::atomic<bool> behind_ = false;  ///< and the log says so
  Worker files_;
  Worker planning_;  ///< after the members that it uses
  WorkerWatch watch_;
};

}  // namespace systole::crmd
