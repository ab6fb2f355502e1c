#pragma once

#include <string_view>

namespace systole::cib {

/// The account of the dashboard's server. Its actions run as the person who has logged in.
inline constexpr std::string_view kDashboardAccount = "systole-dashboard";

/// Whether the daemons refuse every change by this user, whatever the ACLs say. The node that gets
/// a request decides before it replicates it, so this needs no protocol level.
inline bool is_read_only_account(std::string_view user) {
  return user == kDashboardAccount;
}

}  // namespace systole::cib
