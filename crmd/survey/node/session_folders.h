#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "crmd/survey/node/disk.h"

namespace systole::observer {

/// The folders in /var/lib that everybody uses like /tmp, and in which one of these users other
/// than root has a file. Such files are the logins of a web application. Their names are secret.
std::vector<std::string> find_session_folders(Disk& disk, const std::set<std::uint32_t>& users);

}  // namespace systole::observer
