#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "fencing/core/fence_test/tester.h"
#include "lib/cluster/cluster.h"
#include "lib/daemon/event_loop.h"

namespace systole::fencing {

/// Connects the core of the fence tests to its process group, to timers and to the fencer.
class FenceTestService {
 public:
  struct Handlers {
    std::function<fence_test::World()> world;
    /// Feeds the fencer's core; its ExecReply has to come back through on_reply().
    std::function<void(const ExecRequested&)> execute;
    std::function<void(const fence_test::Wait&)> waiting;
    std::function<void(const fence_test::Finished&)> finished;
    std::function<void(const fence_test::Announce&)> announce;
  };

  /// `loop` outlives this.
  FenceTestService(daemon::EventLoop& loop, Handlers handlers)
      : loop_(loop), handlers_(std::move(handlers)) {}

  /// Blocks while Corosync is busy, so it is only for the start of the daemon.
  base::Result<void> join(cluster::Cluster& cluster);
  void leave() { group_.reset(); }

  base::Result<void> request(fence_test::Ask ask);
  void on_reply(const ExecReply& reply);

 private:
  void on_view(const cluster::View& view);
  void on_message(const cluster::Member& sender, const std::string& bytes);
  void apply(const fence_test::Effects& effects);

  daemon::EventLoop& loop_;
  Handlers handlers_;
  fence_test::Tester tester_;
  std::map<std::string, daemon::Timer> timers_;  ///< by test
  std::map<Token, daemon::Timer> replies_;
  std::unique_ptr<cluster::Group> group_;
};

}  // namespace systole::fencing
