#pragma once

#include <string>

#include "crmd/core/state.h"
#include "lib/base/result.h"

/// The last step of a round of agreement: this node takes over the status of the authority and the
/// configuration of the member that was chosen for it.
namespace systole::crmd {

/// Applies what the round has decided and transferred. If this node's configuration loses changes,
/// they go to a conflict file first. After an error the controller must exit.
base::Result<void> take_over_replica(ControllerState& state);

/// Asks for the configuration of `document` to be saved as a conflict file.
void keep_as_conflict(ControllerState& state, const cib::Document& document);

}  // namespace systole::crmd
