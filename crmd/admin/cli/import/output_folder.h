#pragma once

#include <string>
#include <vector>

#include "lib/base/result.h"
#include "lib/import/import.h"

namespace systole::crmd::import_command {

enum class ExistingFiles { kRefuse, kReplace };

/// Writes cib.xml, corosync.conf and report.txt into `folder`, which is created if necessary, and
/// returns their paths. Only the owner can read cib.xml at any time. Each file appears complete or
/// not at all. With kRefuse, the error is kExists and nothing is written if one of them exists.
base::Result<std::vector<std::string>> write_output_folder(const std::string& folder,
                                                           const importer::Converted& converted,
                                                           ExistingFiles existing);

}  // namespace systole::crmd::import_command
