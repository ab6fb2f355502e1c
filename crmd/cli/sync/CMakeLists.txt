systole_library(crmd_cli_sync
  SOURCES
    copies.cc
    hosts_file.cc
    large_file.cc
    service_sync.cc
    sync.cc
  DEPS crmd_services
)
