systole_library(crmd_cli_fence_test
  SOURCES
    fence_test.cc
  DEPS crmd_fences
)
