#pragma once

#include <string>

#include "lib/base/result.h"

/// A file in a memory file system (/run/crm) that says that resources may be active on this node.
///
/// The executor sets it before an agent can activate a resource. The controller clears it when the
/// DC has completed this node's shutdown. The supervisor reports a clean shutdown to sbd only
/// without it. Exit codes cannot serve for this: a respawned daemon does not know what its
/// predecessor started, and an adopted daemon's exit code goes to nobody.
///
/// Only the existence of the file counts; its content is the name of its format.
namespace systole::daemon {

base::Result<void> set_activity_marker(const std::string& folder);
base::Result<void> clear_activity_marker(const std::string& folder);

/// Also true if it cannot be determined.
bool has_activity_marker(const std::string& folder);

}  // namespace systole::daemon
