#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "crmd/survey/core/comparison.h"
#include "crmd/survey/core/service.h"
#include "crmd/survey/node/survey.h"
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
  /// The scripts and settings that the jobs of services name in home directories and other places
  /// of a person's choice.
  std::set<std::string> programs();
  /// What the jobs of a service keep on this node; see job_state.h.
  std::vector<LocalData> state_of(Survey& survey, const std::string& service);
  /// Adds the jobs that have failed, and those of this node that belong to no service.
  void add_findings(const std::vector<Service>& services, model::ReadinessReport& report);

 private:
  class Keeper;
  std::unique_ptr<Keeper> keeper_;
};

}  // namespace systole::observer
