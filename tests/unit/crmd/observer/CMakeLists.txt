add_subdirectory(jobs)

systole_test(crmd_observer_test
  SOURCES comparison_test.cc conditions_test.cc node_test.cc paths_test.cc report_test.cc
  DEPS crmd_observer
)
add_subdirectory(follow)
