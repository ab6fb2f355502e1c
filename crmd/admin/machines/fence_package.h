#pragma once

#include <algorithm>
#include <string>

#include "lib/base/strings.h"

namespace systole::crmd::machines {

/// Says how to get a missing fence agent, such as "fence_apc_snmp". Debian 13 has a package for
/// each agent, but aliases such as fence_ilo4 have none of their own.
inline std::string fence_package_advice(std::string agent) {
  std::ranges::replace(agent, '_', '-');
  return base::cat("install the package fence-agents (on Debian 13, usually fence-agents-",
                   agent.substr(agent.find('-') + 1), ")");
}

}  // namespace systole::crmd::machines
