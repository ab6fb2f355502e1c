systole_test(crmd_simulate_test
  SOURCES
    ../input/stream_test.cc
    simulate_test.cc
    transition_test.cc
  DEPS crmd_simulate
)
add_dependencies(crmd_simulate_test schemas)
