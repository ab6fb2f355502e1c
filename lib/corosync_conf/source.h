#pragma once

#include <string>

#include "lib/base/result.h"
#include "lib/corosync_conf/settings.h"

namespace systole::corosync_conf {

inline constexpr const char* kDefaultPath = "/etc/corosync/corosync.conf";

/// Reads a corosync.conf. Errors: kNoSuchFile, kPermission, kIo, kTooLarge, and those of parse().
/// The message names the file.
base::Result<Settings> read_file(const std::string& path);

/// The settings that this node's Corosync runs with. If Corosync does not run, refuses the caller
/// or stays busy for a second, the result is that of read_file(kDefaultPath).
base::Result<Settings> read_running();

}  // namespace systole::corosync_conf
