systole_library(crmd_cli_alert
  SOURCES alert.cc
  DEPS crmd_cli_apply crmd_cli_nodes
)
