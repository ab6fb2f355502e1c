#pragma once

#include <chrono>
#include <string_view>

namespace systole::model {

/// An empty file in the daemons' folder in /run. The executor renews its time at each vain attempt
/// to run a monitor that has missed a whole turn. That needs no process and no descriptor.
inline constexpr std::string_view kOverdueMonitorMarker = "systole-overdue-monitor-1";
inline constexpr std::chrono::seconds kOverdueMonitorLifetime{10};

}  // namespace systole::model
