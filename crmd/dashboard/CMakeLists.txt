pkg_check_modules(MICROHTTPD REQUIRED IMPORTED_TARGET libmicrohttpd)

# Apart from the server, because the systole command links it for its help.
systole_library(crmd_dashboard_options SOURCES options.cc DEPS lib_cli lib_base)

systole_library(crmd_dashboard_http
  SOURCES credentials.cc http.cc http_server.cc listener.cc socket_deadlines.cc
  DEPS lib_cli lib_ipc lib_base
  SYSTEM PkgConfig::MICROHTTPD PkgConfig::GNUTLS PkgConfig::SYSTEMD Threads::Threads
)

systole_library(crmd_dashboard
  SOURCES cluster_feed.cc cluster_state.cc
  DEPS crmd_dashboard_http policy_render_view policy_view policy_core lib_cib_model lib_client
)
