set(SYSTOLE_TEST_BUILD release)

systole_test(crmd_admin_cli_test
  SOURCES
    ../../../policy/cluster.cc
    command_test.cc
    explain_test.cc
    foreign_cluster_test.cc
    mirror_test.cc
    reachability_test.cc
    repetition_test.cc
    setup_test.cc
    status_test.cc
  DEPS crmd_admin_cli_cluster crmd_admin_cli_drill crmd_admin_cli_explain crmd_admin_cli_fence crmd_admin_cli_status
)
add_subdirectory(check)
add_subdirectory(example)
add_subdirectory(plan)

add_test(NAME fence_add COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/fence_add_test.py)
add_test(NAME small_changes COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/changes_test.py)
add_test(NAME whole_services COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/whole_services_test.py)
add_test(NAME witness_status COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/witness_status_test.py)
add_test(NAME standby_status COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/standby_status_test.py)
set_tests_properties(witness_status standby_status fence_add small_changes whole_services PROPERTIES
  LABELS "unit;release"
  TIMEOUT 300
  ENVIRONMENT "SYSTOLE=${CMAKE_BINARY_DIR}/bin/systole;PCMK_schema_directory=${CMAKE_BINARY_DIR}/schemas"
)
