# These tests run the built programs, because the tester takes over a process's signals and children.
set(SYSTOLE_TEST_BUILD release)

find_package(Python3 REQUIRED COMPONENTS Interpreter)
foreach(name tester command_agents)
  add_test(NAME agents_${name}_test
           COMMAND ${Python3_EXECUTABLE} -B -m unittest tests.unit.agents.tester.test_${name}
           WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
  set_tests_properties(agents_${name}_test PROPERTIES
    LABELS "unit;release" ENVIRONMENT "SYSTOLE_BUILD=${CMAKE_BINARY_DIR}" TIMEOUT 600)
endforeach()

# With sanitizers, this test takes more than a minute.
set_property(TEST agents_tester_test APPEND PROPERTY LABELS long)
