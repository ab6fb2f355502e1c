# stonith_admin; its library is linked by tests.
systole_library(fencing_tools
  SOURCES
    agent_commands.cc
    history_output.cc
    options.cc
    stonith_admin.cc
  DEPS lib_base lib_xml lib_ipc lib_client lib_cli lib_cli_fence_history lib_ocf lib_process lib_daemon
)
systole_executable(tool_stonith_admin OUTPUT stonith_admin
  SOURCES main.cc
  DEPS fencing_tools
  INSTALL sbin COMBINED tools
)
