#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "lib/base/strings.h"

/// The node attributes by which the controllers tell plans not to fence a node (decision 0071).
namespace systole::model {

inline constexpr std::string_view kSparedStopPrefix = "systole-spared-stop-1-";

/// Says that a failed stop of the resource on this node blocks it, unless `on-fail` is set.
/// `resource` is the id of its record. The value is one of the reasons below.
inline std::string spared_stop_attribute(std::string_view resource) {
  return base::cat(kSparedStopPrefix, resource);
}

/// The resource has never worked with its present agent and parameters.
inline constexpr std::string_view kNeverWorked = "never-worked";
/// It has never run on this node, and its agent has refused the start, because something is not
/// installed or configured. Nothing of it runs then. This value is set before the stop has failed.
inline constexpr std::string_view kRefused = "refused";
/// Its stop has already failed within kFencingPause, on another node or before a boot.
inline constexpr std::string_view kFailedBefore = "failed-before";
/// No other node would remember the fencing, so it could repeat after each boot.
inline constexpr std::string_view kLastNode = "last-node";

/// The failed stops of one resource cause at most one fencing in this time.
inline constexpr std::chrono::hours kFencingPause{24};

/// Says that the node's cluster manager has stopped cleanly, and has left services running. The
/// value names some of them, for people.
inline constexpr std::string_view kKeptServicesAttribute = "systole-kept-services-1";

}  // namespace systole::model
