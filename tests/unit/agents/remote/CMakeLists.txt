# With the controller's side of the connection, which must agree with the daemon about a crash.
systole_test(agents_remote_test
  SOURCES
    crash_test.cc
    listener_test.cc
    remote_daemon_test.cc
    settings_test.cc
  DEPS agents_remote crmd_shell
)
add_dependencies(agents_remote_test agents_executor_keeper)
