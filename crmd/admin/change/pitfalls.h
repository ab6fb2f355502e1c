#pragma once

#include "crmd/admin/change/preview.h"

namespace systole::crmd::change {

/// Warnings about a valid change that will probably not do what its author expects: a missing
/// agent, an unknown node, an effect that maintenance postpones, or a move that does not happen.
/// `preview` must have its prediction. The agents are looked up on this machine.
Warnings find_pitfalls(const Preview& preview, const ChangeRequest& change);

}  // namespace systole::crmd::change
