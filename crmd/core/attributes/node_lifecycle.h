#pragma once

#include "crmd/core/attributes/attribute_state.h"

/// The attributes that change when nodes join, leave, or are fenced.
namespace systole::crmd {

/// A round is complete, and the members are not settled yet: the table gets the values that each
/// member has for itself.
void adopt_own_values(const AttributeContext& state);

/// Removes all transient attributes of a node.
void clear_attributes(const AttributeContext& state, NodeNumber node, Cause cause);

/// The CIB shows the members' states: removes the attributes that those states end.
void follow_members(const AttributeContext& state, Cause cause);

void on_shutdown_wish(const AttributeContext& state, NodeNumber sender,
                      const message::ShutdownWish& message);

void shut_down_condemned(const AttributeContext& state, const message::Condemned& message);

/// Records a successful unfencing, so that later plans do not repeat it.
void record_unfencing(const AttributeContext& state, const message::Fenced& message);

}  // namespace systole::crmd
