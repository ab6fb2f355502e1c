#pragma once

#include <optional>
#include <string_view>
#include <vector>

/// The roles through which `hooks` takes a node, as keepalived does for a VRRP instance.
namespace systole::command {

enum class Role {
  kStopped,
  kFault,
  kBackup,
  kMaster,
  /// The last member of the group has stopped, but the addresses may still be there.
  kLeaving,
};

/// The word for the role in its file. Its hook is the parameter "on_" followed by this word.
std::string_view name_of(Role role);
std::optional<Role> role_named(std::string_view name);

enum class RoleEvent {
  kBegins,    ///< the clone starts
  kPoll,      ///< the clone is monitored
  kAcquired,  ///< the last member of the group starts
  kLeaves,    ///< the last member stops
  kReleased,  ///< the first member stops
  kEnds,      ///< the clone stops
};

/// The roles that a node in `role` enters, in their order. `idle` is its role without the group:
/// kBackup or kFault, or kStopped if it is shutting down.
std::vector<Role> roles_after(Role role, RoleEvent event, Role idle);

}  // namespace systole::command
