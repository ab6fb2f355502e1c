# `systole agent`: write and test a resource agent.
systole_library(crmd_cli_agent
  SOURCES
    agent.cc
    options.cc
  DEPS agents_tester lib_cli lib_base
)
