systole_executable(crmd_supervisor_fake_daemon
  OUTPUT systole-test-fake-daemon
  SOURCES fake_daemon.cc
  DEPS crmd_supervisor_core lib_daemon lib_ipc
)

systole_test(crmd_supervisor_test
  SOURCES
    child_command_test.cc
    core_test.cc
    hang_test.cc
    reset_guard_test.cc
    shell_test.cc
  DEPS crmd_supervisor
)
add_dependencies(crmd_supervisor_test crmd_supervisor_fake_daemon)
target_compile_definitions(crmd_supervisor_test
  PRIVATE FAKE_DAEMON="$<TARGET_FILE:crmd_supervisor_fake_daemon>")
