systole_test(crmd_cli_test
  SOURCES
    ../../policy/cluster.cc
    explain_test.cc
    status_test.cc
  DEPS crmd_cli policy_core lib_cib_model
)
add_subdirectory(check)
add_subdirectory(plan)
