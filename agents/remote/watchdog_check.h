#pragma once

#include <optional>
#include <string_view>

#include "lib/base/duration.h"
#include "lib/base/result.h"

namespace systole::remoted {

/// The timeout of this node's watchdog; nothing if sbd does not run.
std::optional<base::Milliseconds> sbd_timeout();

/// A Pacemaker cluster that fences by watchdog starts a lost node's resources elsewhere after
/// `property`, its `stonith-watchdog-timeout`. Fails if this node may not have reset itself by
/// then.
base::Result<void> check_watchdog(std::string_view property, std::optional<base::Milliseconds> sbd);

}  // namespace systole::remoted
