#pragma once

#include <functional>
#include <string>
#include <utility>

#include "agents/executor/core/types.h"

namespace systole::executor {

/// Resources of standard systemd are run by the service manager of the machine. Without one, such
/// operations are not supported.
class UnitManager {
 public:
  using Done = std::function<void(AgentResult)>;
  using UnitDown = std::function<void(const std::string& unit)>;

  virtual ~UnitManager() = default;

  /// `done` is called once, from the event loop, never from within.
  virtual void run(const Agent& agent, const Operation& operation, Done done) = 0;

  /// Sets the function that is called, from the event loop, when a unit that a monitor found active
  /// has failed or stopped. It is called once, and again only after another such monitor.
  void set_unit_down_handler(UnitDown handler) { unit_down_ = std::move(handler); }

 protected:
  void report_unit_down(const std::string& unit) const {
    if (unit_down_) unit_down_(unit);
  }

 private:
  UnitDown unit_down_;
};

}  // namespace systole::executor
