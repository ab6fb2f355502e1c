#pragma once

#include <string>
#include <string_view>

#include "crmd/core/replication/replica.h"
#include "lib/xml/element.h"

namespace systole::crmd {

/// A node's id in the CIB: its number in decimal.
std::string node_id(NodeNumber node);

/// "/cib/status/node_state[@id='ID']", for an id without an apostrophe.
std::string node_state_path(std::string_view id);
std::string node_state_path(NodeNumber node);

/// Appends a `node_state` that names the node to `status`, to be merged into the CIB.
xml::Element append_node_state(const Replica& replica, xml::Element status, NodeNumber node);

/// `lrm_resources` of the node with this id: what is on record of its resources. Null: nothing.
xml::Element recorded_resources(const Replica& replica, std::string_view id);

/// The `lrm_resource` of one of them; null where there is none.
xml::Element recorded_resource(const Replica& replica, std::string_view id,
                               std::string_view resource);

/// Names that cannot stand inside the quotes of a path name nothing.
bool quotable(std::string_view text);

}  // namespace systole::crmd
