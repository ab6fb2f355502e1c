#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agents/executor/core/effect.h"
#include "agents/executor/core/state.h"

namespace systole::executor {

/// The operation meta attribute `event-driven`, as the controller passes it.
inline constexpr std::string_view kEventDrivenParameter = "CRM_meta_event_driven";

/// The kernel object whose loss makes the monitors of a resource run early. It follows from the
/// agent's name and the monitor's parameters alone, so nothing about it is persisted.
struct WatchTarget {
  enum class Kind {
    kAddress,    ///< `subject` is an IP address; the carrier of its link is watched too
    kMount,      ///< `subject` is a mount point, possibly behind symbolic links
    kUnit,       ///< `subject` is the resource's type, which names a systemd unit
    kPidFile,    ///< `subject` is a PID file
    kNginx,      ///< `subject` is a configuration file of nginx, which names the PID file
    kApache,     ///< `subject` is a configuration file of Apache, which names the PID file
    kProcesses,  ///< the daemons that the agent has left running; no `subject`
  };

  Kind kind = Kind::kProcesses;
  std::string subject{};
  std::string env_files{};  ///< of kApache: the shell files that set its variables
  bool operator==(const WatchTarget&) const = default;
};

/// Whether `operation` is a recurring monitor whose `event-driven` is not false.
bool is_event_driven(const Operation& operation);

/// The value of `event-driven` if it is set and not a boolean. Such a value is ignored.
std::optional<std::string> invalid_event_driven(const Operation& operation);

/// What to watch for a monitor of this agent; nothing if the kernel has no event for it.
std::optional<WatchTarget> watch_target(const Agent& agent, const Operation& monitor);

/// What a step means for the watch of one resource.
struct WatchUpdate {
  enum class Monitor {
    kNoResult,    ///< no monitor of the resource ended in this step
    kActive,      ///< a monitor found the resource active
    kNotHealthy,  ///< a monitor found it stopped or failed, or did not complete
  };

  std::string resource{};
  std::optional<WatchTarget> target{};  ///< nothing: the resource is not watched any more
  Monitor monitor = Monitor::kNoResult;
  bool operator==(const WatchUpdate&) const = default;
};

/// The updates for all resources whose monitors `effects` touch. `state` is the state after the
/// step. A resource is watched for as long as it has an event-driven monitor, whoever started it.
std::vector<WatchUpdate> watch_updates(const State& state, const Effects& effects);

}  // namespace systole::executor
