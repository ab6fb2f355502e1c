systole_library(crmd_admin_cli_sync
  SOURCES
    hosts_file.cc
    service_sync.cc
    sync.cc
  DEPS crmd_admin_services
)
