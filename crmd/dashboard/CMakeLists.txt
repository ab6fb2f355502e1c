pkg_check_modules(MICROHTTPD REQUIRED IMPORTED_TARGET libmicrohttpd)

systole_library(crmd_dashboard_http
  SOURCES credentials.cc http.cc http_server.cc listener.cc socket_deadlines.cc
  DEPS lib_cli_command lib_ipc lib_process_child
  SYSTEM PkgConfig::MICROHTTPD PkgConfig::GNUTLS PkgConfig::SYSTEMD Threads::Threads
)

# The JSON library takes longer to compile than all the rest.
set_source_files_properties(http.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

systole_library(crmd_dashboard
  SOURCES assets.cc cluster_api.cc cluster_feed.cc cluster_state.cc event_hub.cc queries.cc router.cc
    silence.cc
  DEPS crmd_dashboard_http crmd_facts policy_render_explain policy_render_view
)
set_source_files_properties(silence.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

add_subdirectory(actions)
add_subdirectory(fleet)
add_subdirectory(metrics)

systole_library(crmd_dashboard_what_if
  SOURCES what_if_worker.cc
  DEPS crmd_dashboard crmd_dashboard_metrics crmd_what_if
)

systole_executable(crmd_dashboard_main OUTPUT systole-dashboard
  SOURCES main.cc serve.cc
  DEPS crmd_dashboard crmd_dashboard_actions crmd_dashboard_fleet crmd_dashboard_metrics
    crmd_dashboard_what_if
  INSTALL ${SYSTOLE_DAEMON_DIRECTORY}
)
install(DIRECTORY page/ DESTINATION share/systole/dashboard OPTIONAL)
