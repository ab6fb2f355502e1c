#pragma once

#include "crmd/core/attributes/attribute_table.h"
#include "lib/model/graph.h"

namespace systole::crmd {

/// A transition starts its ready actions in the order of the graph, as far as the limits allow.
/// This moves the recoveries to the front, so that they do not queue behind thousands of probes or
/// starts: the actions of resources that have a fail count or wait for a fencing, those of the
/// resources that must stop or start before them, and what all these wait for.
void put_recoveries_first(model::TransitionGraph& graph, const AttributeTable& attributes);

}  // namespace systole::crmd
