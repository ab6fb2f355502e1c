#pragma once

namespace systole::crmd {

struct Operation;
struct Replica;

/// Gives the start or the stop of a unit at least the time that systemd allows it on its node
/// (lib/model/unit_limits.h). A stop that times out first would get the node fenced.
void extend_to_unit_limit(const Replica& replica, Operation& operation);

}  // namespace systole::crmd
