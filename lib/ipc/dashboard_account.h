#pragma once

#include <sys/types.h>

#include <optional>

namespace systole::ipc {

/// The account of the dashboard's server. It is not in the group haclient, whose members can read
/// saved plans, Corosync's messages and the connections of other clients. The daemons that it needs
/// admit it by its user id, and send it no secrets.
struct DashboardAccount {
  uid_t uid = 0;
  gid_t gid = 0;  ///< its primary group
};

/// Nothing if the account does not exist. It is looked up once in a process.
std::optional<DashboardAccount> dashboard_account();

bool is_dashboard(uid_t uid);

}  // namespace systole::ipc
