# systole import as it is called. The samples come from Debian's packages, which ./dev unpacks into build/.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME import_command
         COMMAND ${Python3_EXECUTABLE} -B -m unittest tests.compatibility.import_command.test_command tests.compatibility.import_command.test_samples
                 tests.compatibility.import_command.test_behaviour
         WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
set_tests_properties(import_command PROPERTIES
  LABELS "conformance"
  ENVIRONMENT "SYSTOLE_BUILD=${CMAKE_BINARY_DIR}")
