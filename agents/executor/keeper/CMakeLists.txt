# The small program that watches one run of an agent, and the file by which it reports.
systole_library(agents_executor_run_file SOURCES run_file.cc DEPS lib_process_child lib_base)
systole_executable(agents_executor_keeper
  OUTPUT systole-agent-keeper
  SOURCES main.cc
  DEPS agents_executor_run_file
  INSTALL ${SYSTOLE_DAEMON_DIRECTORY}
)
if(NOT SYSTOLE_SANITIZE)
  # One runs with each agent: without a dynamic linker it starts three times as fast.
  target_link_options(agents_executor_keeper PRIVATE -static)
endif()
