#pragma once

#include <chrono>
#include <optional>
#include "agents/native/common/outcome.h"
#include "agents/native/filesystem/config.h"

namespace systole::native::filesystem {

/// Makes the repairs that are safe without a person, as a boot does, and fails if others are
/// needed. A check that still runs at `deadline` is cancelled with a warning, which is not a
/// failure.
Outcome run_fsck(const Config& disk,
                 std::optional<std::chrono::steady_clock::time_point> deadline = {});

/// Each full check of ext4 creates lost+found, which a database takes for one of its own folders.
/// A mirror is made without it, so this removes it from a mounted mirror unless it has files.
void remove_empty_lost_and_found(const Config& disk);

}  // namespace systole::native::filesystem
