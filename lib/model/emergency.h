#pragma once

#include <string_view>

namespace systole::model {

/// Has the file SERVICE.xml, a copy of the CIB, for each service that `systole emergency start` has
/// started on this node. The cluster's units do not start while it has a file. It is in memory,
/// because a reboot also ends these services.
inline constexpr std::string_view kEmergencyFolder = "/run/systole-emergency-1";

/// The explanation for a cluster that is kept from starting, as a clause.
inline constexpr std::string_view kEmergencyAdvice =
    "runs services without the cluster; to hand them back, run on it: systole emergency stop";

}  // namespace systole::model
