systole_library(crmd_cli_what_if
  SOURCES matrix_text.cc what_if.cc
  DEPS crmd_what_if crmd_cli_input lib_corosync_conf lib_client lib_cli lib_base
)
install(FILES ${CMAKE_SOURCE_DIR}/schemas/api/what-if-1.schema.json DESTINATION share/systole/schemas)
