systole_library(crmd_cli_service
  SOURCES actions.cc service.cc showing.cc
  DEPS crmd_services
)
