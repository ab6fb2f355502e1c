systole_library(crmd_cli_config
  SOURCES
    config.cc
    masking_filter.cc
  DEPS crmd_services
)
