#pragma once

#include <chrono>
#include <functional>
#include <thread>

#include "lib/base/duration.h"
#include "lib/base/result.h"

namespace systole::crmd::machines {

/// Repeats `attempt` until it succeeds, and otherwise returns its last error. A lost connection
/// ends it at once.
inline base::Result<void> retry(base::Milliseconds timeout,
                                const std::function<base::Result<void>()>& attempt) {
  constexpr base::Milliseconds kBetweenLooks{100};
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  for (;;) {
    base::Result<void> result = attempt();
    if (result || result.error().code == base::Errc::kNotConnected) return result;
    if (std::chrono::steady_clock::now() > deadline) return result;
    std::this_thread::sleep_for(kBetweenLooks);
  }
}

}  // namespace systole::crmd::machines
