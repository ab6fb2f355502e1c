#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

#include "lib/base/result.h"

/// How the supervisor tells the controller that a daemon was killed: an empty file in /run/crm,
/// of which only the name and the time count. That works on a full file system, and while no
/// controller runs.
namespace systole::daemon {

enum class KillCause : std::uint8_t {
  kSignal,  ///< a crash, the OOM killer or a person
  kHang,    ///< the supervisor killed it
};

/// `name` is "executor", "fencer" or "controller".
base::Result<void> record_kill(const std::string& folder, std::string_view name, KillCause cause);

bool was_killed(const std::string& folder, std::string_view name, KillCause cause,
                std::chrono::seconds within);

}  // namespace systole::daemon
