#pragma once

#include <map>
#include <string>
#include <vector>

#include "lib/xml/element.h"

namespace systole::cib {

/// For each member of a group that follows a file system: the directories that are mounted before
/// it starts. Parameters with rules are left out.
std::map<std::string, std::vector<std::string>, std::less<>> mounts_before_members(
    xml::Element configuration);

/// For each health check in a group: the first address before it. A check that follows a guest, or
/// an agent that may be one, is left out, because it may ask the guest.
std::map<std::string, std::string, std::less<>> addresses_before_checks(xml::Element configuration);

/// The directories of all file systems that are not in a clone.
std::vector<std::string> exclusive_mounts(xml::Element configuration);

}  // namespace systole::cib
