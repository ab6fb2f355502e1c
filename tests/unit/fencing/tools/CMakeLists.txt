systole_test(fencing_tools_test
  SOURCES
    options_test.cc
  DEPS fencing_tools
)
