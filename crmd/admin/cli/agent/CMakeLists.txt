systole_library(crmd_admin_cli_agent
  SOURCES agent.cc options.cc
  DEPS agents_tester lib_cli_command
)
