systole_test(crmd_dashboard_test
  SOURCES http_server_test.cc
  DEPS crmd_dashboard_http
)
