systole_library(crmd_cli_dashboard
  SOURCES dashboard.cc
  DEPS crmd_dashboard_options lib_cli lib_base
)
