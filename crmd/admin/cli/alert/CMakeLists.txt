systole_library(crmd_admin_cli_alert
  SOURCES
    alert.cc
  DEPS crmd_admin_change crmd_admin_machines
)
