# The tools as they are called: exit codes for bad input. `compare.py --reference /usr/sbin` holds the
# table against Pacemaker's own tools where those are installed.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME tools_exit_codes
         COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/compare.py --tools ${CMAKE_BINARY_DIR}/bin)
set_tests_properties(tools_exit_codes PROPERTIES
  LABELS "conformance"
  ENVIRONMENT "PCMK_schema_directory=${CMAKE_BINARY_DIR}/schemas")

add_test(NAME tools_newer_clients COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_newer_clients.py)
set_tests_properties(tools_newer_clients PROPERTIES
  LABELS "conformance"
  ENVIRONMENT "PCMK_schema_directory=${CMAKE_BINARY_DIR}/schemas;SYSTOLE_TOOLS=${CMAKE_BINARY_DIR}/bin")

add_test(NAME tools_inputs COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_inputs.py)
set_tests_properties(tools_inputs PROPERTIES
  LABELS "conformance"
  ENVIRONMENT "PCMK_schema_directory=${CMAKE_BINARY_DIR}/schemas;SYSTOLE_TOOLS=${CMAKE_BINARY_DIR}/bin;SYSTOLE_SANITIZE=${SYSTOLE_SANITIZE}")
