systole_library(crmd_cli_apply
  SOURCES
    apply.cc
  DEPS crmd_services
)
