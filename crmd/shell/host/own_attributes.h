#pragma once

#include <string>
#include <string_view>

#include "crmd/core/wire/event.h"
#include "lib/cib/attribute_sets.h"

/// For the parts of the shell that follow the CIB and set this node's attributes.
namespace systole::crmd {

/// A text that changes with the configuration, even if two partitions have reached the same epoch.
std::string configuration_version(xml::Element cib);

cib::Values transient_attributes(xml::Element cib, std::string_view node_id);

/// Clears the counts of a resource's failed starts and monitors on this node, after a sign of
/// repair. No such sign explains a failed stop, so that count stays.
event::AttributeCall clearing_of_failures(std::string_view resource);

}  // namespace systole::crmd
