systole_library(crmd_cli_import
  SOURCES import.cc output_folder.cc report_json.cc
  DEPS lib_import lib_cli lib_client
)

find_package(nlohmann_json 3.11 REQUIRED)
target_link_libraries(crmd_cli_import PRIVATE nlohmann_json::nlohmann_json)

install(FILES ${CMAKE_SOURCE_DIR}/schemas/api/import-1.schema.json DESTINATION share/systole/schemas)
