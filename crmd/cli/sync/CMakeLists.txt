systole_library(crmd_cli_sync
  SOURCES sync.cc
  DEPS crmd_cli_apply crmd_cli_nodes
)
