systole_library(crmd_admin_cli_history
  SOURCES follow.cc history.cc report_text.cc
  DEPS crmd_facts
)
