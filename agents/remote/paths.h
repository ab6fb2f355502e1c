#pragma once

namespace systole::remoted {

/// The folder of systole-agent-keeper and systole-watch-finder.
inline constexpr const char* kHelperFolder = "/usr/lib/pacemaker";
inline constexpr const char* kStateFolder = "/run/systole-remote";
inline constexpr const char* kSbdPidFile = "/run/sbd.pid";

/// Process 1 of a container reads these itself, because no service manager does.
inline constexpr const char* kContainerSettings = "/etc/pacemaker/pcmk-init.env";
inline constexpr const char* kNodeSettings = "/etc/default/pacemaker";
/// A bundle mounts a folder of the host on /var/log.
inline constexpr const char* kContainerLog = "/var/log/pcmk-init.log";

}  // namespace systole::remoted
