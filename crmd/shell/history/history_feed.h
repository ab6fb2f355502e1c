#pragma once

#include <memory>
#include <string>
#include <vector>

#include "crmd/core/controller.h"
#include "crmd/shell/history/event_maker.h"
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
  /// Records what this node has just seen of the network. Its recorder tells the other nodes.
  void record(history::LinkChange change);
  void record(history::NearMiss miss);
  void record(history::Notice notice);
  void record_impairment(const std::string& text);
  void note_patch(const std::string& patchset);

  /// A plan was requested; its duration counts from now.
  void note_plan_request() { maker_.note_plan_request(); }
  /// The steps of the plan that is about to be delivered to the controller.
  void note_steps(std::vector<history::DecisionStep> steps, std::vector<std::string> waiting) {
    maker_.note_steps(std::move(steps), std::move(waiting));
  }

  /// Call it before each step of the controller.
  void begin_step(const Now& now) { maker_.begin_step(now); }
  /// Call it when the effects of a step have been carried out.
  void end_step();

 private:
  void record_local(std::string_view key, history::Details details);
  void send(history::Record record, std::string patchset = {});

  daemon::EventLoop& loop_;
  const Controller& controller_;
  std::string self_name_;
  EventMaker maker_;
  std::unique_ptr<FeedServer> server_;
};

}  // namespace systole::crmd
