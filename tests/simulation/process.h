#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "tests/simulation/world.h"

namespace systole::simulation {

/// The life of one daemon of a machine, over all its restarts.
class Process {
 public:
  explicit Process(World& world) : world_(world) {}

  void begin();
  void end();
  bool alive() const { return id_ != 0; }
  /// Differs for each process that ever ran; 0 while none runs.
  std::uint64_t id() const { return id_; }

  Microseconds began_at() const { return began_at_; }
  /// How many processes have begun.
  int lives() const { return lives_; }

  /// Runs `what` now, or when the process stops hanging. Does nothing if the process is dead.
  template <typename What>
  void run(What&& what) {
    if (hangs_) {
      missed_.emplace_back(std::forward<What>(what));
    } else if (alive()) {
      what();
    }
  }
  /// Calls run() after `delay`, unless this process has ended by then.
  template <typename What>
  void later(Microseconds delay, What what) {
    world_.after(delay, [this, id = id_, what = std::move(what)]() mutable {
      if (id == id_) run(std::move(what));
    });
  }

  /// The process does nothing for so long, and then all that it has missed.
  void hang(Microseconds time);
  bool hangs() const { return hangs_; }
  /// It hangs, or has hung since it began.
  bool has_hung() const { return has_hung_; }
  /// This process or an earlier one has hung.
  bool has_ever_hung() const { return has_ever_hung_; }

  /// Calls `blow`, which must end the process, when it has carried out so many more effects.
  void strike_after(int effects, Task blow);
  void spare() { blow_ = nullptr; }
  /// To be called before each effect of a step that process `id` made. False: it has ended.
  bool may_continue(std::uint64_t id);

 private:
  World& world_;
  std::uint64_t id_ = 0;
  Microseconds began_at_{};
  int lives_ = 0;
  bool hangs_ = false;
  bool has_hung_ = false;
  bool has_ever_hung_ = false;
  std::vector<Task> missed_;
  int effects_left_ = 0;
  Task blow_;
};

}  // namespace systole::simulation
