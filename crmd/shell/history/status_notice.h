#pragma once

#include <optional>
#include <string_view>

#include "lib/history/event.h"

namespace systole::crmd {

/// Describes a patch of the status section that can lead to a decision: a node attribute, a
/// shutdown request, a cleanup or a ticket. Nothing for other patches. Secrets are masked. The node
/// is named by its id in the CIB, and the text ends where the node's name belongs.
std::optional<history::Notice> status_notice(std::string_view patchset);

}  // namespace systole::crmd
