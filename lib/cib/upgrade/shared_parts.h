#pragma once

#include "lib/xml/element.h"

namespace systole::cib {

/// Prepares a CIB for an upgrade. An upgrade removes, moves or renames some name-value pairs
/// depending on where they are defined, which would also change every other place that includes
/// them by `id-ref`. This replaces each such reference with a copy of its target. The configuration
/// means the same afterwards, and other references stay.
///
/// `rewrite` is the upgrade. It is tried on copies of `root` to see what it changes. Returns
/// whether `root` was changed.
bool copy_shared_parts(xml::Element root, void (*rewrite)(xml::Element root));

}  // namespace systole::cib
