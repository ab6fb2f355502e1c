#pragma once

#include <string_view>

#include "agents/command/shell.h"
#include "agents/native/health/course.h"

namespace systole::health {

/// Asks systemd and the kernel about the `units`, which are separated by blanks. Containers and
/// guests have no fixed names, so without units, those count that have started shortly before
/// `since`, or later. What cannot be read counts as a service that runs and does nothing.
Activity read_activity(command::Shell& shell, std::string_view units, base::Milliseconds since);

}  // namespace systole::health
