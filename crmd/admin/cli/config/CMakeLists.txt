systole_library(crmd_admin_cli_config
  SOURCES
    config.cc
    masking_filter.cc
  DEPS crmd_admin_services
)
