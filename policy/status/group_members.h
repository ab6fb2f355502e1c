#pragma once

#include <cstddef>

#include "lib/model/fails_alone.h"
#include "lib/model/scalars.h"
#include "policy/status/status.h"

namespace systole::policy {

/// See model::kFailsAlone. A member that is disabled stops the later ones, as in any group.
inline bool fails_alone(const Resource& member) {
  return member.agent.standard == "systemd" && member.next_role != Role::kStopped &&
         model::is_true(member.meta.value_or(model::kFailsAlone, ""));
}

/// The position of the earlier member that the one at `position`, which is not 0, needs. The first
/// member is never passed over, because it keeps the others on one node.
inline std::size_t needed_member(const Status& status, const Resource& group,
                                 std::size_t position) {
  std::size_t needed = position - 1;
  if (status.resource(group.children[position]).agent.standard != "systemd") return needed;
  while (needed > 0 && fails_alone(status.resource(group.children[needed]))) --needed;
  return needed;
}

}  // namespace systole::policy
