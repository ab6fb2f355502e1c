# The executor, lowest first.
add_subdirectory(core)
add_subdirectory(finder)
add_subdirectory(keeper)
add_subdirectory(shell)

systole_executable(agents_executor
  OUTPUT pacemaker-execd
  SOURCES main.cc
  DEPS agents_executor_shell lib_daemon
  INSTALL ${SYSTOLE_DAEMON_DIRECTORY} COMBINED daemons
)
add_dependencies(agents_executor agents_executor_finder agents_executor_keeper)
