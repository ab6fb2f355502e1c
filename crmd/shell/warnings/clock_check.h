#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/shell/warnings/clock_offsets.h"
#include "lib/cluster/cluster.h"
#include "lib/daemon/event_loop.h"

namespace systole::crmd {

/// Compares the wall clocks of the nodes, in a process group of its own, which controllers of
/// older releases do not join. The member with the lowest id asks: soon after the members change
/// or a clock is set, and then every ten minutes. The messages are lines of text that begin with
/// the version of their format:
///
///     1 ask ROUND
///     1 time ROUND MILLISECONDS_SINCE_THE_EPOCH
///     1 set
class ClockCheck {
 public:
  using NameOf = std::function<std::string(base::NodeNumber)>;

  /// `loop` outlives this. `changed` is called when offsets() has a new value.
  ClockCheck(daemon::EventLoop& loop, NameOf name_of, std::function<void()> changed);

  base::Result<void> start(cluster::Cluster& cluster);

  /// This node's clock has jumped.
  void note_jump();

  /// Empty unless this node is the one that asks.
  const std::vector<model::ClockOffset>& offsets() const { return offsets_; }

 private:
  void on_view(const cluster::View& view);
  void on_message(base::NodeNumber sender, std::string_view text);
  void ask_after(std::chrono::seconds delay);
  void ask();
  void conclude();
  void send(std::string text);

  daemon::EventLoop& loop_;
  NameOf name_of_;
  std::function<void()> changed_;
  base::NodeNumber self_;
  bool asks_ = false;
  std::size_t members_ = 0;
  std::string round_;  ///< names the open question; empty if there is none
  std::chrono::milliseconds asked_wall_{};
  std::chrono::steady_clock::time_point asked_at_;
  std::vector<ClockReading> readings_;
  std::vector<model::ClockOffset> offsets_;
  daemon::Timer timer_;
  std::unique_ptr<cluster::Group> group_;  ///< last: its callbacks use the others
};

}  // namespace systole::crmd
