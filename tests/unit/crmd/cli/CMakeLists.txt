systole_test(crmd_cli_test
  SOURCES
    ../../policy/cluster.cc
    command_test.cc
    explain_test.cc
    setup_test.cc
    status_test.cc
  DEPS crmd_cli_cluster crmd_cli_explain crmd_cli_status
)
add_subdirectory(check)
add_subdirectory(example)
add_subdirectory(plan)
