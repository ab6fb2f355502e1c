#pragma once

#include <chrono>

namespace systole::model {

/// An empty file. The watcher of a mirror renews its time each second while the mirror holds its
/// writes for a lost peer, and leaves it behind afterwards.
inline constexpr const char* kHeldWritesMarker = "/run/systole-held-writes-1";
inline constexpr std::chrono::seconds kHeldWritesLifetime{3};

}  // namespace systole::model
