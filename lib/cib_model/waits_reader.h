#pragma once

#include "lib/model/waits.h"
#include "lib/xml/element.h"

namespace systole::cib_model {

/// The waits that the current DC shows in the status section of `cib`. No plan depends on them, so
/// they are not part of the snapshot. Entries of an earlier DC, of another version of the format or
/// with an unknown reason are ignored.
model::Waits read_waits(xml::Element cib);

}  // namespace systole::cib_model
