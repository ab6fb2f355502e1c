# systole set and systole unset.
systole_library(crmd_cli_settings
  SOURCES
    resource_settings.cc
    settings.cc
  DEPS crmd_services
)
