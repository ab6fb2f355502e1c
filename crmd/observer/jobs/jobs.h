#pragma once

#include <memory>
#include <vector>

#include "crmd/survey/core/service.h"
#include "lib/daemon/event_loop.h"
#include "lib/model/readiness.h"

namespace systole::observer {

/// The observer's part in the cron jobs and timers of services (decision 0089). It has its own
/// socket, process group and view of the CIB.
class Jobs {
 public:
  /// `loop` outlives this.
  explicit Jobs(daemon::EventLoop& loop);
  ~Jobs();

  /// Forgets the cached answers.
  void refresh();
  /// Adds the jobs that have failed, and those of this node that belong to no service.
  void add_findings(const std::vector<Service>& services, model::ReadinessReport& report);

 private:
  class Keeper;
  std::unique_ptr<Keeper> keeper_;
};

}  // namespace systole::observer
