#pragma once

namespace systole::model {

/// The observer's last sentences on changes that have followed to this node. The controller puts
/// the new ones into the history. A line has the milliseconds since the boot, a blank, and the
/// sentence. The number in the name is the version of the format.
inline constexpr const char* kFollowedFile = "/run/systole-observer/followed-1";

}  // namespace systole::model
