systole_library(crmd_cli_service
  SOURCES members.cc service.cc needs.cc node_work.cc
  DEPS agents_native_health_target crmd_cli_apply crmd_cli_nodes
)
