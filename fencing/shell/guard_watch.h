#pragma once

#include <functional>
#include <string>

#include "fencing/core/state.h"
#include "lib/daemon/event_loop.h"
#include "lib/witness/board.h"

namespace systole::fencing {

/// The fencer's contact with the guard of its node (doc/internals/witness.md).
class GuardWatch {
 public:
  struct Handlers {
    std::function<void()> changed;  ///< report() has another value
    std::function<void(const ResetNode&)> reset;
  };

  /// The references outlive this.
  GuardWatch(daemon::EventLoop& loop, const State& state, Handlers handlers)
      : loop_(loop), state_(state), handlers_(std::move(handlers)) {}

  /// Call it when a witness may have been added. Without one, this object sets no timer.
  void wake();

  GuardAnswered ask(const AskGuard& question);

  /// The value for model::kWitnessAttribute, or an empty text.
  const std::string& report() const { return report_; }

 private:
  void look();

  daemon::EventLoop& loop_;
  const State& state_;
  Handlers handlers_;
  witness::BoardReader board_;
  daemon::Timer next_look_;
  std::string report_;
  int looks_without_guard_ = 0;
};

/// For a clean stop. It waits until the node that goes on does not need this one's confirmations.
void say_goodbye_to_guard();

}  // namespace systole::fencing
