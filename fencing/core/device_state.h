#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "fencing/core/device_fault.h"
#include "fencing/core/event.h"

namespace systole::fencing {

/// What this fencer has learned from running devices. None of it is replicated or stored.

/// It is forgotten when the parameters of the device change.
struct DeviceHealth {
  /// Some agents list the action status although it never works.
  enum class Status : std::uint8_t { kUntried, kSuspect, kBroken, kWorks };
  Status status = Status::kUntried;
  std::size_t monitors_without_status = 0;
  std::map<std::string, DeviceFault> faults;  ///< by target; see trust.h
  std::size_t monitors = 0;                   ///< chooses the target of the next one
  std::optional<SteadyTime> monitored_at{};
  ActionResult last_monitor = success();
};

/// An account whose last login may have been refused; see logins.h.
struct FailedLogins {
  int count = 0;
  std::optional<SteadyTime> last;  ///< absent if the next login need not wait
  ActionResult result;
};

/// A run that waits for an answer of its device or for late nodes; see preflight.h.
struct Preflight {
  SteadyTime not_before{};
  bool needs_answer = false;
  bool has_fallback = false;
  bool awaits_late_nodes = false;
};

struct DeviceWatch {
  std::map<std::string, FailedLogins> logins;  ///< by account_of()
  std::map<RunId, Preflight>
      preflights;  ///< each of these runs exists, and is in the phase kDelayed
  bool is_recheck_armed = false;
  /// By target and device: until when an unfencing without a result may still run; see unfencing.h.
  std::map<std::pair<std::string, std::string>, SteadyTime> open_unfencings;
  std::pair<std::string, std::string> guest_found_off;  ///< the operation and the device
};

/// What this fencer has seen of the membership.
struct MemberWatch {
  std::map<NodeNumber, SteadyTime> joined_at;
  std::map<NodeNumber, std::string> fenced_boots;  ///< see fenced_boots.h
  std::optional<SteadyTime> quorum_lost_at;
  SteadyTime late_nodes_due{};  ///< see rejoin.h
};

}  // namespace systole::fencing
