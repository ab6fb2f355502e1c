systole_test(lib_cli_test
  SOURCES
    command_line_test.cc
    fence_history_test.cc
    html_page_test.cc
    output_test.cc
    tool_test.cc
  DEPS lib_cli lib_cli_fence_history
)
