#include "agents/command/vrrp_role.h"

#include <algorithm>
#include <array>

namespace systole::command {
namespace {

constexpr std::array<std::string_view, 5> kRoleNames = {"stop", "fault", "backup", "master",
                                                        "leaving"};

}  // namespace

std::string_view name_of(Role role) {
  return kRoleNames[static_cast<std::size_t>(role)];
}

std::optional<Role> role_named(std::string_view name) {
  const auto* found = std::ranges::find(kRoleNames, name);
  if (found == kRoleNames.end()) return std::nullopt;
  return static_cast<Role>(found - kRoleNames.begin());
}

std::vector<Role> roles_after(Role role, RoleEvent event, Role idle) {
  const bool holds_group = role == Role::kMaster || role == Role::kLeaving;
  switch (event) {
    case RoleEvent::kPoll:
      // A master that shuts down has stopped before its clone does.
      if (role == Role::kStopped) break;
      [[fallthrough]];
    case RoleEvent::kBegins:
      if (!holds_group && role != idle) return {idle};
      break;
    case RoleEvent::kAcquired:
      if (role == Role::kBackup) return {Role::kMaster};
      if (role != Role::kMaster) return {Role::kBackup, Role::kMaster};
      break;
    case RoleEvent::kLeaves:
      if (role == Role::kMaster) return {Role::kLeaving};
      break;
    case RoleEvent::kReleased:
      if (holds_group) return {idle};
      break;
    case RoleEvent::kEnds:
      if (!holds_group && role != Role::kStopped) return {Role::kStopped};
      break;
  }
  return {};
}

}  // namespace systole::command
