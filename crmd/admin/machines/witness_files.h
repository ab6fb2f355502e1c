#pragma once

#include <string_view>

#include "crmd/admin/machines/machine.h"

namespace systole::crmd::machines {

/// Has the settings and the credentials of lib/witness/settings.h.
inline constexpr const char* kWitnessFolder = "/etc/systole/witness";

/// Whether the path is in that folder, or belongs to the guard's state.
bool is_witness_path(std::string_view path);

/// For a node whose settings have just been deleted.
base::Result<void> await_guard_exit(Machine& node);

/// For a stopped machine that leaves a cluster or enters another one: sets the folder aside, ends
/// the guard, and deletes its state.
base::Result<void> clear_witness(Machine& node);

}  // namespace systole::crmd::machines
