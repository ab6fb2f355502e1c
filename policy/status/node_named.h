#pragma once

#include <optional>
#include <string_view>

#include "lib/base/strings.h"
#include "policy/status/status.h"

namespace systole::policy {

/// The node that a person means by a name, in a constraint or on a command line: host names are the
/// same in any case. What the cluster has written itself is looked up in `node_by_name`, exactly as
/// the controllers do.
inline std::optional<NodeId> node_named(const Status& status, std::string_view name) {
  if (name.empty()) return std::nullopt;
  const auto exact = status.node_by_name.find(name);
  if (exact != status.node_by_name.end()) return exact->second;
  for (const NodeId node : status.node_order) {
    if (base::equal_ignoring_case(status.node(node).name, name)) return node;
  }
  return std::nullopt;
}

}  // namespace systole::policy
