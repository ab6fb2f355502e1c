# A program that is built exactly like systole. Its command consists of a folder and a row in commands.txt.
systole_command_program(crmd_admin_cli_example OUTPUT systole-example)

# The script runs with Debian's Python.
add_test(NAME systole_commands COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/../commands_test.py)
set_tests_properties(systole_commands PROPERTIES
  LABELS "unit;release"
  TIMEOUT 300
  ENVIRONMENT "SYSTOLE=${CMAKE_BINARY_DIR}/bin/systole;PCMK_schema_directory=${CMAKE_BINARY_DIR}/schemas"
)
