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

systole_library(lib_cluster_statistics
  SOURCES statistics.cc
  DEPS lib_cluster
  SYSTEM PkgConfig::COROSYNC
)
