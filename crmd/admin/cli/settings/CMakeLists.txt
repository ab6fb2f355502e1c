# systole set and systole unset.
systole_library(crmd_admin_cli_settings
  SOURCES
    resource_settings.cc
    settings.cc
  DEPS crmd_admin_services
)
