#include "tests/simulation/process.h"

namespace systole::simulation {

void Process::begin() {
  id_ = world_.random().next() | 1;
  began_at_ = world_.now();
  ++lives_;
  has_hung_ = false;
  world_.note_activity();
}

void Process::end() {
  id_ = 0;
  hangs_ = false;
  missed_.clear();
  blow_ = nullptr;
}

void Process::hang(Microseconds time) {
  if (!alive() || hangs_) return;
  hangs_ = true;
  has_hung_ = true;
  has_ever_hung_ = true;
  world_.after(time, [this, id = id_] {
    if (id != id_) return;
    hangs_ = false;
    world_.note_activity();
    for (const Task& task : std::exchange(missed_, {})) {
      if (id == id_) task();
    }
  });
}

void Process::strike_after(int effects, Task blow) {
  if (!alive()) return;
  effects_left_ = effects;
  blow_ = std::move(blow);
}

bool Process::may_continue(std::uint64_t id) {
  if (id == id_ && blow_ && effects_left_-- == 0) std::exchange(blow_, nullptr)();
  return id == id_;
}

}  // namespace systole::simulation
