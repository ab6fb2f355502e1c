systole_library(crmd_admin_cli_service
  SOURCES actions.cc service.cc showing.cc
  DEPS crmd_admin_services
)
