#pragma once

#include <string_view>

namespace systole::corosync_conf {

/// A quorum device gives its vote to the side on which more heuristics pass (corosync-qdevice(8)).
/// The fencer of the node that should survive a split keeps an empty file, for which this heuristic
/// looks. It cannot ask the cluster, because it runs while Corosync is forming a membership.

inline constexpr std::string_view kServingKey = "exec_systole_serving";
inline constexpr std::string_view kServingFileName = "should-survive";
inline constexpr std::string_view kServingCommand = "/usr/bin/test -e /run/crm/should-survive";

}  // namespace systole::corosync_conf
