systole_test(crmd_dashboard_test
  SOURCES event_hub_test.cc http_server_test.cc
  DEPS crmd_dashboard
)
