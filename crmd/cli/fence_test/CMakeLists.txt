systole_library(crmd_cli_fence_test
  SOURCES fence_test.cc result_text.cc
  DEPS crmd_cli_check_rules crmd_cli_input lib_client lib_history lib_ipc
)
install(FILES ${CMAKE_SOURCE_DIR}/schemas/api/fence-test-1.schema.json
        DESTINATION share/systole/schemas)
