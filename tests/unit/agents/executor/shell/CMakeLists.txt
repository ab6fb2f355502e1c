systole_test(agents_executor_shell_test
  SOURCES
    agent_result_test.cc
    agent_runner_test.cc
    endpoint_test.cc
    executor_test.cc
    fencer_devices_test.cc
    journal_test.cc
    run_file_test.cc
    secrets_test.cc
    stored_formats_test.cc
    systemd_units_test.cc
    orphans_test.cc
    pauses_test.cc
    hold_test.cc
  DEPS agents_executor_shell
)
add_dependencies(agents_executor_shell_test agents_executor_keeper)

# A program of its own, because its tests move the process into new namespaces.
systole_test(agents_executor_watcher_test SOURCES watcher_test.cc DEPS agents_executor_shell)
add_dependencies(agents_executor_watcher_test agents_executor_finder)
