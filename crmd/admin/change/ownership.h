#pragma once

#include "lib/xml/element.h"

/// Ties the temporary constraints to this process and its children; see lib/model/command_owner.h.
namespace systole::crmd::change {

/// The socket that shows the controller that this command runs. The first call binds it, and it is
/// never closed. A process that is forked afterwards shares it. -1 if it cannot be made.
int ownership_socket();

/// Marks the temporary constraints and attribute sets that `wanted` has and `current` lacks. Call
/// it only for the cluster of this node. After a failure they stay unmarked, and end by their date.
void mark_own_temporaries(xml::Element wanted, xml::Element current);

}  // namespace systole::crmd::change
