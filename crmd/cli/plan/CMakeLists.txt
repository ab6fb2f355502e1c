systole_library(crmd_cli_plan
  SOURCES
    plan.cc
  DEPS crmd_services
)
