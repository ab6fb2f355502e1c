#pragma once

#include <array>
#include <string>

#include "agents/native/mirror/core/verification.h"
#include "crmd/admin/mirrors/ends.h"

/// A verify that is running, or has not finished.
namespace systole::crmd::mirror_command {

/// Ends the verify if one is running, while the copies stay connected. The caller must hold a
/// RepairPause on both nodes, or the watchers take the verify for finished.
base::Result<void> stop_verify(const std::array<mirrors::End, 2>& ends, const std::string& name);

/// What the node's watcher has stored; an empty record if that cannot be read.
mirror::VerifyRecord read_verify_record(machines::Machine& node, const std::string& name);

/// Such as "40 % verified, 45 MiB/s, 12 min left". Empty if that is not known.
std::string verify_progress(const mirrors::End& end);

}  // namespace systole::crmd::mirror_command
