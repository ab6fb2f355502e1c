#pragma once

#include <string_view>

#include "lib/base/accounts.h"

namespace systole::cib {

/// Whether the daemons refuse every change by this user and hide all secrets from it, whatever the
/// ACLs say. The node that gets a request decides before it replicates it, so this needs no
/// protocol level.
inline bool is_read_only_account(std::string_view user) {
  return user == base::kDashboardUser;
}

}  // namespace systole::cib
