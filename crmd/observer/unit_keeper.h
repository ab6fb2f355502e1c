#pragma once

#include <map>
#include <optional>
#include <string>

#include "crmd/survey/conditions/plan.h"
#include "crmd/survey/node/queries.h"
#include "lib/daemon/event_loop.h"
#include "lib/process/unique_fd.h"

namespace systole::observer {

/// Gives the units in the controller's list their start conditions, removes the other conditions,
/// and publishes the units' limits (decision 0074). It acts at once when the list changes.
class UnitKeeper {
 public:
  /// `loop` outlives this.
  explicit UnitKeeper(daemon::EventLoop& loop);

  /// Repairs the files, with the answers of systemd that are at most five minutes old.
  void review();
  void forget_answers() { queries_.forget(); }

 private:
  /// The texts by their paths.
  using Files = std::map<std::string, std::string>;

  void read_events();
  const Unit& show(const std::string& name);
  Files plan_files(const UnitList& list);
  base::Result<void> publish_limits(const UnitList& list);

  Queries queries_;
  std::map<std::string, Unit> units_;  ///< during one review
  bool has_all_answers_ = true;        ///< during one review
  std::optional<UnitList> cleaned_;    ///< the last list for which needless files were removed
  bool needs_reload_ = false;
  std::string last_error_;
  process::UniqueFd events_;
  daemon::Watch watch_;
};

}  // namespace systole::observer
