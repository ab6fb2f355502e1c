#pragma once

#include "crmd/admin/services/file/services_file.h"
#include "crmd/admin/services/renaming.h"

namespace systole::crmd::services {

/// Finds the services that the file has under another name: it omits the service, and has a new
/// one with exactly the same members.
NewNames find_renamed_entries(xml::Element configuration, const ServicesFile& file);

}  // namespace systole::crmd::services
