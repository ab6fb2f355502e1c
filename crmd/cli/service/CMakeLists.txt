systole_library(crmd_cli_service
  SOURCES
    adding.cc
    changing.cc
    guarding.cc
    service.cc
    showing.cc
  DEPS crmd_services
)
