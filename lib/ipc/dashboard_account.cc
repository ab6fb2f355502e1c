#include "lib/ipc/dashboard_account.h"

#include <pwd.h>

#include <vector>

#include "lib/base/accounts.h"

namespace systole::ipc {

std::optional<DashboardAccount> dashboard_account() {
  static const auto kAccount = []() -> std::optional<DashboardAccount> {
    std::vector<char> buffer(16384);
    passwd entry = {};
    passwd* found = nullptr;
    getpwnam_r(base::kDashboardUser, &entry, buffer.data(), buffer.size(), &found);
    if (found == nullptr) return std::nullopt;
    return DashboardAccount{.uid = found->pw_uid, .gid = found->pw_gid};
  }();
  return kAccount;
}

bool is_dashboard(uid_t uid) {
  const auto account = dashboard_account();
  return account && account->uid == uid;
}

}  // namespace systole::ipc
