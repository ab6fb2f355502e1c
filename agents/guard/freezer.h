#pragma once

#include <string>
#include <vector>

namespace systole::witness {

/// Freezes systemd's units through cgroup version 2. It does not ask systemd, which may be waiting
/// for a suspended disk.

/// The folders of those units that have processes. `root` is the mount point of the control groups.
std::vector<std::string> find_unit_groups(const std::string& root,
                                          const std::vector<std::string>& units);

/// It also succeeds if the group no longer exists.
bool set_frozen(const std::string& group, bool is_frozen);

}  // namespace systole::witness
