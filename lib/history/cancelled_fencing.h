#pragma once

#include "lib/history/event.h"

namespace systole::history {

/// Whether the fencer gave the fencing up because its target had rejoined. The stored event has
/// only the reason that fencing/core/rejoin.cc gives.
inline bool is_cancelled(const Fencing& fencing) {
  return !fencing.succeeded && fencing.reason.starts_with("cancelled, because ");
}

}  // namespace systole::history
