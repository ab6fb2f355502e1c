systole_library(crmd_admin_cli_fence_test
  SOURCES
    fence_test.cc
  DEPS crmd_admin_fences
)
