#pragma once

#include <string>
#include <vector>

namespace systole::crmd::services {

/// A setting of one node that would start a member without the cluster.
struct Autostart {
  std::string problem;           ///< a clause
  std::vector<std::string> fix;  ///< the command that removes it
};

}  // namespace systole::crmd::services
