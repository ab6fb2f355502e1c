systole_library(crmd_admin_cli_sync
  SOURCES
    service_sync.cc
    sync.cc
  DEPS crmd_admin_services
)
