#pragma once

#include <string_view>

namespace systole::model {

/// A transient node attribute: the ids of the resources whose units systemd is stopping or starting
/// there without an order from the cluster, or that pause (pauses.h), separated by blanks. No
/// monitor fails for that, so the operation history does not show it. The scheduler ignores the
/// attribute.
inline constexpr std::string_view kRestartingAttribute = "#systole-restarting-1";

}  // namespace systole::model
