systole_library(crmd_cli_config
  SOURCES config.cc
  DEPS crmd_cli_apply crmd_cli_nodes
)
