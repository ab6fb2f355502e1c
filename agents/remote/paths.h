#pragma once

namespace systole::remoted {

inline constexpr const char* kStateFolder = "/run/systole-remote";
inline constexpr const char* kSbdPidFile = "/run/sbd.pid";

/// Process 1 of a container reads this file and the node's settings itself, because no service
/// manager does.
inline constexpr const char* kContainerSettings = "/etc/pacemaker/pcmk-init.env";
/// A bundle mounts a folder of the host on /var/log.
inline constexpr const char* kContainerLog = "/var/log/pcmk-init.log";

}  // namespace systole::remoted
