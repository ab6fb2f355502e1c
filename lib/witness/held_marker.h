#pragma once

namespace systole::witness {

/// The guard keeps this empty file while its node holds services or is about to. It is for the
/// controller, which may not read the board.
inline constexpr const char* kHeldMarker = "/run/systole-held-1";

}  // namespace systole::witness
