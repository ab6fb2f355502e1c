set(SYSTOLE_TEST_BUILD release)

systole_test(crmd_dashboard_test
  SOURCES event_hub_test.cc fleet_test.cc http_server_test.cc throttle_test.cc
  DEPS crmd_dashboard crmd_dashboard_actions crmd_dashboard_fleet
)
