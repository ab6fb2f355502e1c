systole_library(crmd_cli_service
  SOURCES members.cc service.cc
  DEPS crmd_cli_apply crmd_cli_nodes
)
