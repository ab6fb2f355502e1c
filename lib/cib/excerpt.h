#pragma once

#include <optional>

#include "lib/cib/editor.h"
#include "lib/xml/document.h"

namespace systole::cib {

/// A small CIB that can be validated in the place of the edited one. It has the resources, nodes,
/// constraints and sets that were edited, and those that share an id with them or to which they may
/// refer. If the CIB was valid before the edits and the excerpt is valid, so is the CIB. An invalid
/// excerpt proves nothing. There is none for edits that reach further, such as the removal of an id
/// to which something may still refer.
std::optional<xml::Document> excerpt_to_validate(const Editor& editor);

}  // namespace systole::cib
