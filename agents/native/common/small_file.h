#pragma once

#include <string>
#include <string_view>

#include "lib/base/result.h"
#include "lib/process/file.h"

/// State files and kernel settings. A missing file gives kNoSuchFile, a forbidden one kPermission.
namespace systole::native {

using process::system_error;

/// Also reads a file that replace_file() has written to a full file system.
base::Result<std::string> read_file(const std::string& path);

/// Replaces the file atomically, and creates its directory if only that is missing. The file is not
/// synced to disk, so this is for state that need not survive a reboot.
///
/// On a full file system the file stays empty, and the content goes into its extended attribute
/// "trusted.systole.content-1". A tmpfs does not count that against its size.
base::Result<void> replace_file(const std::string& path, std::string_view content);

/// Succeeds if the file does not exist.
base::Result<void> remove_file(const std::string& path);

/// A kernel setting by its path below /proc/sys, such as "net/ipv4/conf/eth0.5/arp_ignore".
/// The value has no line end.
base::Result<std::string> read_sysctl(std::string_view key);
base::Result<void> write_sysctl(std::string_view key, std::string_view value);

}  // namespace systole::native
