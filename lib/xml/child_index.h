#pragma once

#include <cstddef>

#include "lib/xml/document.h"

namespace systole::xml {

/// From now on, Element::first_child(name, id) indexes the elements of this document that have many
/// children. It then takes constant time, and so does position() of a last child. A lookup may
/// build an index, so only one thread at a time may read the document. Copies have no indexes.
void index_children(const Document& document);

/// The child element or comment at this position; null if there are fewer.
Element node_at(Element parent, std::size_t position);

}  // namespace systole::xml
