#pragma once

#include <memory>

#include "lib/history/database.h"
#include "lib/history/paths.h"
#include "lib/process/unique_fd.h"

/// The recorder's files.
namespace systole::recorder {

/// Opens the database for writing and reads it through. A damaged one is set aside, and a new one
/// is created. Errors are those of Database::open().
base::Result<std::unique_ptr<history::Database>> open_storage(const history::Paths& paths);

/// Renames a damaged database, which must be closed, to history.db.corrupt, and logs `why`. An
/// earlier file of that name is replaced.
base::Result<void> set_aside(const history::Paths& paths, const base::Error& why);

/// Locks the file `path` for as long as the descriptor is open. kExists if it is locked already.
base::Result<process::UniqueFd> take_lock(const std::string& path);

/// kNoSpace if the disk is almost full. The last 16 MiB are left to the CIB, which usually shares
/// the disk, and whose changes matter more than their history.
base::Result<void> check_free_space(const history::Paths& paths);

}  // namespace systole::recorder
