#pragma once

#include "tests/simulation/installation.h"

namespace systole::simulation {

/// Gives the guest node power while its virtual machine runs somewhere.
class Guest {
 public:
  explicit Guest(Installation& installation) : at_(installation) {}

  /// To be called after each event.
  void follow_machine();

 private:
  Installation& at_;
  Microseconds started_at_{};  ///< of the virtual machine that runs; zero if none does
};

}  // namespace systole::simulation
