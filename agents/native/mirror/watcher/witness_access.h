#pragma once

#include <string>

#include "agents/native/mirror/core/observation.h"
#include "lib/witness/board.h"

namespace systole::mirror {

/// The watcher's questions to the guard, and the file of its mark.
class WitnessAccess {
 public:
  explicit WitnessAccess(std::string mirror);

  WitnessFacts observe(bool asks_guard);

  /// Returns whether the disk has changed. After a failure, the next call tries again.
  bool store_mark(bool is_marked);

 private:
  std::string mirror_;
  witness::BoardReader board_;
  bool is_marked_;
  bool has_failed_ = false;
};

}  // namespace systole::mirror
