set(SYSTOLE_TEST_BUILD release)

systole_test(crmd_health_test
  SOURCES ../../policy/cluster.cc table_test.cc
  DEPS crmd_health crmd_admin_cli_check crmd_dashboard_metrics crmd_shell_problems lib_cib_model
)
add_test(NAME crmd_health_shipped_files COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/shipped_files_test.py)
set_tests_properties(crmd_health_shipped_files PROPERTIES LABELS "unit;release")
