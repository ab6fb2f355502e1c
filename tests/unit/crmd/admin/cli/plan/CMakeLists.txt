systole_test(crmd_admin_cli_plan_test
  SOURCES commit_test.cc downtime_test.cc outcome_test.cc
  DEPS crmd_admin_change
)

# The script runs with Debian's Python, which has the jsonschema module.
add_test(NAME plan_files COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/files_test.py)
set_tests_properties(plan_files PROPERTIES
  LABELS "unit;release"
  TIMEOUT 300
  ENVIRONMENT "SYSTOLE=${CMAKE_BINARY_DIR}/bin/systole;PCMK_schema_directory=${CMAKE_BINARY_DIR}/schemas"
)
