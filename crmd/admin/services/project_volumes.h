#pragma once

#include "crmd/admin/services/kind.h"

namespace systole::crmd::services {

/// The parameter of ocf:systole:compose that names the directory for the data of its volumes.
inline constexpr std::string_view kVolumesParameter = "volumes";

/// If the service has a mount, this gives a new Compose project a directory on it. It plans the
/// copy of the data that the volumes have today, or objects if it cannot make that copy.
void plan_project_volumes(const Completion& completion, Member& project);

}  // namespace systole::crmd::services
