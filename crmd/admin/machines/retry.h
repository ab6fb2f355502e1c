#pragma once

#include <chrono>
#include <functional>

#include "crmd/admin/machines/site.h"
#include "lib/base/duration.h"
#include "lib/base/result.h"

namespace systole::crmd::machines {

/// Repeats `attempt` until it succeeds, and otherwise returns its last error. A lost connection
/// ends it at once.
inline base::Result<void> retry(base::Milliseconds timeout,
                                const std::function<base::Result<void>()>& attempt) {
  constexpr base::Milliseconds kBetweenLooks{100};
  Site& site = Site::current();
  const auto deadline = site.now() + timeout;
  for (;;) {
    base::Result<void> result = attempt();
    if (result || result.error().code == base::Errc::kNotConnected) return result;
    if (site.now() > deadline) return result;
    site.sleep(kBetweenLooks);
  }
}

}  // namespace systole::crmd::machines
