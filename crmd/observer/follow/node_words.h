#pragma once

#include <map>
#include <string>
#include <vector>

#include "crmd/survey/core/service.h"

namespace systole::observer::follow {

/// By node, the names and addresses that stand for it in a file, the longest first. Of the other
/// nodes, only those in Corosync's list are known.
std::map<std::string, std::vector<std::string>> read_node_words(const std::string& own,
                                                                const ClusterFacts& cluster);

}  // namespace systole::observer::follow
