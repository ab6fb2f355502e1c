systole_library(crmd_cli_sync
  SOURCES
    sync.cc
  DEPS crmd_services
)
