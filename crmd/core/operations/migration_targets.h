#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/core/operations/operation_state.h"
#include "crmd/core/wire/operation.h"
#include "lib/xml/element.h"

/// Between the two halves of a live migration, only the source's `migrate_to` entry says that the
/// resource may be running on the target. These functions find the one end from the other.
namespace systole::crmd {

/// On the record of a migration's target: the id of the node that the resource came from.
inline constexpr std::string_view kMigrationSource = "migration-source";

/// The id of the node to which a migrate_to moves the resource, if that node has a record of it.
std::optional<std::string> recorded_target(const Replica& replica, const Operation& operation);

/// The migrate_to entry that last moved the operation's resource to its node. Null if there is
/// none, or if the node's record was erased since.
xml::Element latest_migration_to(const Replica& replica, const Operation& operation);

/// Has the group erase the record of a resource on the node with that name. Nothing is planned
/// until that is done.
void reprobe_on(const OperationContext& state, const std::string& node,
                const std::string& resource);

}  // namespace systole::crmd
