#pragma once

#include <optional>
#include <string>

#include "lib/model/readiness.h"

namespace systole::observer {

std::string own_host_name();

/// A finding if the machine was renamed after LINBIT's agent had started DRBD on it. drbdadm finds
/// its part of a resource file by the host name, so the copy can then neither take over nor write
/// alone.
std::optional<model::ReadinessFinding> probe_host_name(const std::string& node);

}  // namespace systole::observer
