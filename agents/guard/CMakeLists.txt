# systole-guard, the daemon that holds this node's services when it loses its lease.
systole_library(agents_guard
  SOURCES freezer.cc guard_daemon.cc leased_addresses.cc saved_routes.cc
  DEPS agents_native_ip_claims agents_native_mirror_control fencing_witness
  SYSTEM PkgConfig::SYSTEMD
)
systole_executable(systole_guard OUTPUT systole-guard
  SOURCES main.cc
  DEPS agents_guard
  INSTALL ${SYSTOLE_DAEMON_DIRECTORY}
)
