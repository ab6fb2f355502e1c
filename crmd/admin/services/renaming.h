#pragma once

#include <map>
#include <string>

#include "lib/base/result.h"
#include "lib/xml/element.h"

namespace systole::crmd::services {

/// The new names of services, by their old names.
using NewNames = std::map<std::string, std::string>;

/// Renames the groups and their companions, and updates all references to them. The members keep
/// their ids and a mirror keeps its name, because the cluster would otherwise restart them. A
/// service that does not exist is skipped. Errors: kExists if a new id is in use.
base::Result<void> rename_services(xml::Element configuration, const NewNames& names);

}  // namespace systole::crmd::services
