#pragma once

#include "crmd/admin/services/node_work.h"
#include "crmd/admin/services/words.h"

/// The folders in /var/lib and /var/spool in which the units of a service keep their state. They
/// belong on its mirror, and few people know all of them.
namespace systole::crmd::services {

inline constexpr cli::CommandOption kNoOwnFolders{
    "no-own-folders", 0, "",
    "Mirror only the named directories, and not\nthe units' folders in /var"};

/// The words of `service add`, with a further --mirror for each such folder that they lack. It is
/// announced in `work`. A folder that a new mirror cannot take is an error, because a failover
/// would lack its data. If the service exists, these are the folders that its mirror has, so that
/// the same command can be repeated.
base::Result<Words> with_own_folders(Words words, const Service& present,
                                     xml::Element configuration, Nodes& nodes, Work& work);

}  // namespace systole::crmd::services
