#pragma once

#include "lib/model/graph.h"

namespace systole::model {

/// When a plan starts a connection, it starts all recorded monitors behind it again, as Pacemaker's
/// plans do. That includes the monitors of resources which the same plan stops or fences on that
/// node and does not start there again. They would fail, so this turns them into pseudo-actions.
void drop_monitors_left_behind(TransitionGraph& graph);

}  // namespace systole::model
