#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "crmd/core/controller.h"
#include "crmd/shell/history/cause_tracker.h"
#include "crmd/shell/history/feed_server.h"
#include "lib/model/fence_test.h"

namespace systole::crmd {

/// Turns what the controller does into the feed for this node's recorder.
class HistoryFeed {
 public:
  /// `loop` and `controller` outlive this. Nothing is recorded before start().
  HistoryFeed(daemon::EventLoop& loop, const Controller& controller, NodeNumber self,
              std::string self_name);

  /// Listens in the folder `run`. A failure is logged, and the cluster runs without a history.
  void start(const std::string& run);

  void record(effect::Record record);
  void record(const event::FenceObserved& fencing);
  void record(const ConfigurationAlert& alert);
  void record(const model::FenceTest& test);
  void note_patch(const std::string& patchset);

  /// A plan was requested; its duration counts from now.
  void note_plan_request() { plan_requested_ = std::chrono::steady_clock::now(); }
  /// The steps of the plan that is about to be delivered to the controller.
  void note_steps(std::vector<history::DecisionStep> steps, std::vector<std::string> waiting) {
    steps_ = std::move(steps);
    waiting_ = std::move(waiting);
  }

  /// Call it when the effects of a step have been carried out.
  void end_step();

 private:
  bool is_dc() const { return controller_.coordinator() == self_; }
  void record_decision(history::Event event);
  void send(const history::Event& event, std::string patchset = {});
  std::string node_name(const std::string& id) const;

  daemon::EventLoop& loop_;
  const Controller& controller_;
  NodeNumber self_;
  std::string self_name_;
  CauseTracker causes_;
  std::chrono::steady_clock::time_point plan_requested_;
  std::vector<history::DecisionStep> steps_;
  std::vector<std::string> waiting_;
  bool had_quorum_ = false;  ///< after the previous step
  std::unique_ptr<FeedServer> server_;
};

}  // namespace systole::crmd
