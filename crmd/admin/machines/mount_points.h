#pragma once

#include <string>
#include <vector>

#include "crmd/admin/machines/machine.h"

/// The locked mount points of mirrors; see agents/native/filesystem/mount_point.h.
namespace systole::crmd::machines {

/// Makes them ordinary directories again. A name is a directory, or the device of a mirror. Without
/// names, all are released.
base::Result<void> release_mount_points(Machine& node, const std::vector<std::string>& names);

}  // namespace systole::crmd::machines
