#pragma once

#include <chrono>
#include <string>

namespace systole::native::filesystem {

/// Waits for the end of a freeze of the file system on `directory`, and ends it after `patience`.
/// A frozen file system keeps its disk after an unmount, and its writers cannot be killed, so the
/// stop would fail. The fencing that follows would spoil a backup just as much.
void thaw_if_left_frozen(const std::string& directory, std::chrono::milliseconds patience);

}  // namespace systole::native::filesystem
