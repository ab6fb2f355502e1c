systole_test(fencing_fence_test_test
  SOURCES tester_test.cc
  DEPS fencing_fence_test
)
