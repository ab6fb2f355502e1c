systole_library(lib_cluster
  SOURCES
    cluster.cc
    cmap.cc
    corosync_cluster.cc
    corosync_error.cc
    corosync_group.cc
    fragments.cc
  DEPS lib_base lib_daemon
  SYSTEM PkgConfig::COROSYNC
)
