systole_library(crmd_admin_cli_dashboard
  SOURCES dashboard.cc
  DEPS lib_cli_command
)
