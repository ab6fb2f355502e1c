systole_library(crmd_cli_fence_test
  SOURCES ask_fencer.cc fence_test.cc result_text.cc
  DEPS crmd_facts lib_ipc
)
