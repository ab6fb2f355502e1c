systole_test(crmd_recorder_test
  SOURCES catch_up_test.cc recorder_test.cc
  DEPS crmd_recorder crmd_shell_history
)
