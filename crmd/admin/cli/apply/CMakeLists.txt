systole_library(crmd_admin_cli_apply
  SOURCES
    apply.cc
  DEPS crmd_admin_services
)
