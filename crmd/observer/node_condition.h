#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "crmd/survey/core/service.h"
#include "lib/xml/element.h"

namespace systole::observer {

/// What the CIB says about whether changes may follow from and to one node.
struct NodeCondition {
  bool follows = false;  ///< model::kFollowProperty
  bool only_votes = false;
  std::size_t compared_nodes = 0;  ///< those of the cluster that have an observer
  std::string pause{};             ///< such as "is drained"; empty if there is none
  bool is_failing = false;
  /// A text for the last failure of each member of a service. A new failure gives a new text.
  std::set<std::string> failures{};
  std::set<std::string> failed_services{};  ///< those of `failures`
  std::set<std::string> whole_services{};   ///< all their members run on the node
};

/// The part that the configuration holds. Rules are not evaluated.
NodeCondition read_configured_condition(xml::Element configuration, const std::string& node);

/// Adds the part in the node's status. `active` are its resources, and `now` is a Unix time.
void add_present_condition(xml::Element node_state, const std::vector<Service>& services,
                           const std::set<std::string>& active, std::int64_t now,
                           NodeCondition& condition);

}  // namespace systole::observer
