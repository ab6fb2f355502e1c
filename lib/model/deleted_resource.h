#pragma once

#include <chrono>

namespace systole::model {

/// The least timeout for the stop of a deleted resource, whose own timeout is gone. It covers the
/// 90 s of systemd. It is no longer than that needs, because other work can wait for such a stop.
inline constexpr std::chrono::milliseconds kDeletedStopTimeout = std::chrono::seconds(100);

}  // namespace systole::model
