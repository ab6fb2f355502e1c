#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "crmd/core/state.h"

/// Preserves the replica of a controller that has no peer to restore it from.
///
/// While it is the only member of its group, the controller keeps a checkpoint in memory-backed
/// storage: an image of the replica, followed by the messages that it has applied since. A
/// respawned controller replays them. It then continues like a member that was cut off for a
/// moment, so it fences nobody and loses no attribute, fail count or operation history.
namespace systole::crmd {

/// Adds the effect that brings the checkpoint up to date. Call it at the end of every step;
/// `delivered` is the message that the step has handled, or empty. The effect comes first, so that
/// nothing that the step causes can happen without being in the checkpoint.
void update_checkpoint(ControllerState& state, std::string_view delivered);

/// Replaces the replica that was loaded from disk by the checkpoint's. A checkpoint that cannot be
/// used is logged and ignored; the controller then probes and fences as after a boot.
void restore_checkpoint(ControllerState& state, const std::vector<std::string>& records);

}  // namespace systole::crmd
