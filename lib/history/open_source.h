#pragma once

#include <memory>
#include <string>

#include "lib/base/result.h"
#include "lib/history/paths.h"
#include "lib/history/source.h"

namespace systole::history {

/// Opens the history of this node. Root and hacluster read the database itself, which works while
/// the cluster is stopped too. Other users ask the recorder, which applies the CIB's access control
/// and is waited for at most 10 seconds for each answer.
///
/// A source belongs to one thread. Open a new one for each query: that is cheap, and the recorder
/// may have replaced the database. Errors: kNoSuchFile if nothing was recorded yet, kNotConnected
/// if the recorder is needed and does not run, kPermission, kVersion for a newer database.
base::Result<std::unique_ptr<Source>> open_source(const Paths& paths = {});

/// Opens a copy of a database.
base::Result<std::unique_ptr<Source>> open_file(const std::string& file);

}  // namespace systole::history
