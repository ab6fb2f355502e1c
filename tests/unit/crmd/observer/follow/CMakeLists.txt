set(SYSTOLE_TEST_BUILD release)

systole_test(crmd_follow_test
  SOURCES node_test.cc replica_test.cc simulation_test.cc world.cc
  DEPS crmd_observer_follow
)
target_compile_definitions(crmd_follow_test PRIVATE SYSTOLE_MACHINE_FILES="${CMAKE_SOURCE_DIR}/crmd/observer/follow/machine-files")
systole_long_test(crmd_follow_lives crmd_follow_test FollowingLife.* 1800)
