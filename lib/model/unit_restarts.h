#pragma once

#include <string_view>

namespace systole::model {

/// A transient node attribute: the ids of the resources whose units systemd is stopping or starting
/// there without an order from the cluster, separated by blanks. A monitor waits for the end of
/// such a restart, so the operation history does not show it. The scheduler ignores the attribute.
inline constexpr std::string_view kRestartingAttribute = "#systole-restarting-1";

}  // namespace systole::model
