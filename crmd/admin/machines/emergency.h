#pragma once

#include <algorithm>
#include <string>

#include "crmd/admin/machines/machine.h"
#include "lib/model/emergency.h"

namespace systole::crmd::machines {

/// Whether `systole emergency start` has started a service on the node.
inline base::Result<bool> is_in_emergency(Machine& node) {
  const auto files = node.list(std::string(model::kEmergencyFolder), Depth::kTree);
  if (!files) return files.error();
  return std::ranges::contains(*files, FileInfo::Kind::kFile, &FileInfo::kind);
}

}  // namespace systole::crmd::machines
