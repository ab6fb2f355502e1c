systole_library(crmd_admin_cli_plan
  SOURCES
    plan.cc
  DEPS crmd_admin_services
)
