#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "fencing/core/state.h"
#include "fencing/shell/agent_runner.h"
#include "lib/daemon/event_loop.h"

namespace systole::fencing {

/// Notices that another partition has fenced this node by removing its key from a shared disk.
///
/// Such a node keeps its addresses and processes, and nobody can tell it. A node that is in contact
/// with all others hears of its fencing, and follows `fence-reaction` instead.
class KeyWatch {
 public:
  /// `loop` and `state` outlive this. `lost` gets the reason for a reset.
  KeyWatch(daemon::EventLoop& loop, const State& state, AgentRunner::Folders folders,
           std::function<void(const std::string&)> lost);

  /// Call it after the configuration or the members have changed.
  void follow();

 private:
  struct Watched {
    Device device;
    bool had_key = false;  ///< a node that has not been unfenced yet has lost nothing
    bool was_missing = false;
    RunId run{};  ///< the question that is under way
  };

  void ask();
  void on_answer(RunId run, const ActionResult& result);

  daemon::EventLoop& loop_;
  const State& state_;
  std::function<void(const std::string&)> lost_;
  AgentRunner runner_;
  std::map<std::string, Watched> watched_;
  decltype(Configuration::node_ids) node_ids_;
  std::set<NodeNumber> members_;
  int quick_rounds_ = 0;  ///< how many more rounds follow after a short pause
  std::uint64_t last_run_ = 0;
  daemon::Timer round_;
};

}  // namespace systole::fencing
