#pragma once

namespace systole::base {

/// The user of the dashboard's server. Its actions run as the person who has logged in.
inline constexpr const char* kDashboardUser = "systole-dashboard";

}  // namespace systole::base
