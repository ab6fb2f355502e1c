#pragma once

#include <string>
#include <vector>

#include "crmd/admin/change/application.h"

/// The cluster answers a failed migration by stopping the guest on both nodes. That is right when
/// the guest must leave its node, but a move has promised no interruption.
namespace systole::crmd::change {

/// Makes the cluster leave the guests in `resource` alone if their migration fails. The setting is
/// temporary, and remove_temporary() removes it.
void block_failed_migrations(xml::Element configuration, const std::string& resource,
                             base::Milliseconds timeout);

/// If such a migration has failed, this removes the temporary constraint of `resource`, lets the
/// cluster find out where the guest runs, and waits for that. Returns the ids of these guests.
/// After an error, removing the temporary setting starts the ordinary recovery.
base::Result<std::vector<std::string>> abandon_failed_migrations(const Application& application,
                                                                 const std::string& resource);

}  // namespace systole::crmd::change
