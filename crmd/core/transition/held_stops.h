#pragma once

#include <set>
#include <string>

#include "crmd/core/attributes/attribute_table.h"
#include "crmd/core/wire/operation.h"

/// Nothing can be unmounted while a mirror holds its writes for a lost peer, so the executor
/// repeats a stop until the hold ends. The coordinator must wait as long, because a failed stop
/// would get the only complete copy fenced.
namespace systole::crmd {

/// The nodes on which a mirror reports that it holds its writes.
std::set<std::string> nodes_holding_writes(const AttributeTable& attributes);

/// Whether the operation is a stop or a demotion on one of these nodes.
bool is_held_stop(const Operation& operation, const std::set<std::string>& holding_nodes);

}  // namespace systole::crmd
