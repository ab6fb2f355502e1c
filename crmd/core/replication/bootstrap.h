#pragma once

#include <string>

#include "crmd/core/replication/replica.h"
#include "lib/xml/element.h"

namespace systole::crmd {

/// The id of the property set in which the cluster describes itself.
inline constexpr std::string_view kOptions = "cib-bootstrap-options";

/// Writes into the configuration when the history of a resource was last forgotten on somebody's
/// word: a change that all who watch the configuration see. `node` is named as its origin.
void note_refresh(const ReplicaContext& state, const std::string& node, const Now& now);

/// Whether a configuration holds nothing but what describe_cluster() writes.
bool only_describes(xml::Element configuration);

/// Removes from `configuration` what describe_cluster() and note_refresh() write.
void remove_own_entries(xml::Element configuration);

/// Sets the stamp's `configured` when the replica holds more than that.
void note_configured(Replica& replica);

}  // namespace systole::crmd
