#pragma once

#include "crmd/admin/change/cluster_parts.h"

/// The state that programs keep in a configuration: the values that agents have written, DRBD's
/// bans, and the last drill. An old copy of it could get a stale replica promoted, so a file can
/// neither set nor remove it. All arguments are `<configuration>` elements.
namespace systole::crmd::change {

/// Gives `wanted` the recorded state of `current`, and warns of each other value that it had.
void keep_recorded_values(xml::Element wanted, xml::Element current, Warnings& warnings);

void remove_recorded_values(xml::Element configuration);

}  // namespace systole::crmd::change
