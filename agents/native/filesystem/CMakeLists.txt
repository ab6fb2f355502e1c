pkg_check_modules(MOUNT REQUIRED IMPORTED_TARGET mount blkid)
systole_library(agents_native_filesystem_actions
  SOURCES
    bounded.cc
    config.cc
    device.cc
    ext_superblock.cc
    fsck.cc
    identity.cc
    monitor.cc
    mount_point.cc
    mounts.cc
    namespaces.cc
    plan.cc
    proc.cc
    record.cc
    start.cc
    stop.cc
    superblock.cc
    thaw.cc
    unmount.cc
    users.cc
  DEPS agents_native_common lib_mounts
  SYSTEM PkgConfig::MOUNT
)
systole_native_agent(agents_native_filesystem
  AGENT filesystem
  SOURCES main.cc
  DEPS agents_native_filesystem_actions
)
