systole_core_library(fencing_fence_test
  SOURCES prober.cc tester.cc
  DEPS fencing_core lib_base
)
