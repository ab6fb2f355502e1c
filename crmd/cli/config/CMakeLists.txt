systole_library(crmd_cli_config
  SOURCES config.cc masking_filter.cc
  DEPS crmd_cli_apply crmd_cli_nodes crmd_cli_service
)
