systole_library(lib_cli
  SOURCES
    command_line.cc
    element.cc
    exit_code.cc
    heap.cc
    help.cc
    html_page.cc
    local_time.cc
    output.cc
    printable_line.cc
    tool.cc
  DEPS lib_base lib_xml
)

# The frame of the commands of systole.
find_package(nlohmann_json 3.11 REQUIRED)
systole_library(lib_cli_command
  SOURCES command.cc error_codes.cc table.cc terminal.cc
  DEPS lib_cli lib_text
  SYSTEM nlohmann_json::nlohmann_json
)

# Apart, since most tools talk to no fencer.
systole_library(lib_cli_fence_history SOURCES fence_history.cc DEPS lib_cli lib_client)
