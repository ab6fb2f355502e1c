pkg_check_modules(MICROHTTPD REQUIRED IMPORTED_TARGET libmicrohttpd)

# Apart from the server, because the systole command links it for its help.
systole_library(crmd_dashboard_options SOURCES options.cc DEPS lib_cli lib_base)

systole_library(crmd_dashboard_http
  SOURCES credentials.cc http.cc http_server.cc listener.cc socket_deadlines.cc
  DEPS lib_cli lib_ipc lib_base
  SYSTEM PkgConfig::MICROHTTPD PkgConfig::GNUTLS PkgConfig::SYSTEMD Threads::Threads
)

find_package(nlohmann_json 3.11 REQUIRED)
target_link_libraries(crmd_dashboard_http PRIVATE nlohmann_json::nlohmann_json)
# The JSON library takes longer to compile than all the rest.
set_source_files_properties(http.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

systole_library(crmd_dashboard
  SOURCES assets.cc cluster_feed.cc cluster_state.cc event_hub.cc queries.cc router.cc
  DEPS crmd_dashboard_http crmd_cli crmd_tools_input policy_render_view policy_view policy_core
       lib_history lib_cib_model lib_client
)

add_subdirectory(metrics)

systole_library(crmd_dashboard_what_if
  SOURCES what_if_worker.cc
  DEPS crmd_dashboard crmd_dashboard_metrics crmd_what_if
)

systole_executable(crmd_dashboard_main OUTPUT systole-dashboard
  SOURCES main.cc
  DEPS crmd_dashboard crmd_dashboard_metrics crmd_dashboard_options crmd_dashboard_what_if
  INSTALL lib/pacemaker
)
install(DIRECTORY page/ DESTINATION share/systole/dashboard OPTIONAL)
install(FILES ${CMAKE_SOURCE_DIR}/schemas/api/openapi.json DESTINATION share/systole/schemas)
