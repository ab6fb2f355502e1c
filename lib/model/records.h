#pragma once

#include <string_view>

/// What programs, and not administrators, keep in the CIB. Decision 0055 has the formats.
namespace systole::model {

/// A property set that lists the permanent values that resource agents have written. Each of its
/// values is the name of a cluster property, or NAME@NODE for a node attribute.
inline constexpr std::string_view kAgentValuesSet = "systole-agent-values-1";

/// The ids of the constraints with which DRBD keeps an outdated copy from being promoted.
inline constexpr std::string_view kDrbdBanPrefix = "drbd-fence-by-";

/// The ids of the constraints and attribute sets that last only as long as a command.
inline constexpr std::string_view kTemporaryPrefix = "systole-temporary-";
/// The client that removes such a constraint after the first start of a service.
inline constexpr std::string_view kPlacementClient = "systole placement";

/// A property set with the last drill, and the names of its values.
inline constexpr std::string_view kDrillSet = "systole-drill-1";
inline constexpr std::string_view kDrillTime = "drill-time";      ///< seconds since the epoch
inline constexpr std::string_view kDrillResult = "drill-result";  ///< one of the four below
inline constexpr std::string_view kDrillSummary = "drill-summary";
inline constexpr std::string_view kDrillRunning = "running";
inline constexpr std::string_view kDrillPassed = "passed";
inline constexpr std::string_view kDrillFailed = "failed";
inline constexpr std::string_view kDrillInterrupted = "interrupted";

/// With a DRBD resource's name, the node attribute of ocf:systole:mirror-state.
inline constexpr std::string_view kMirrorAttributePrefix = "systole-mirror-";

}  // namespace systole::model
