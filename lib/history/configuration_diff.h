#pragma once

#include <vector>

#include "lib/history/event.h"
#include "lib/xml/element.h"

namespace systole::history {

/// What `patchset` changes in the configuration section, for people. `before` is the root of the
/// CIB that it applies to; if it is null, old values are left out. Both must be masked already. A
/// secret that changed appears as two equal lines. Very long diffs end with a note of the rest.
std::vector<DiffHunk> configuration_diff(xml::Element before, xml::Element patchset);

}  // namespace systole::history
