#pragma once

#include <string_view>

#include "policy/status/queries.h"
#include "policy/status/stateless.h"

namespace systole::policy::view {

/// Whether the resource `id` stops serving while the witness's guard holds its node. Clones and
/// resources that need no fencing go on.
inline bool needs_lease(const Status& status, std::string_view id) {
  const auto found = find_resource(status, id);
  if (!found || status.resource(top_of(status, *found, true)).is_clone()) return false;
  bool needs = false;
  for_each_primitive(status, *found, [&](RscId part) {
    const policy::Resource& primitive = status.resource(part);
    needs = needs || (primitive.needs_fencing() && !is_stateless(primitive));
  });
  return needs;
}

}  // namespace systole::policy::view
