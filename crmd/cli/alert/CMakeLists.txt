systole_library(crmd_cli_alert
  SOURCES
    alert.cc
  DEPS crmd_change crmd_machines
)
