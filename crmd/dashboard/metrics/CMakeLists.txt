systole_library(crmd_dashboard_corosync
  SOURCES corosync_series.cc exposition.cc
  DEPS lib_cluster lib_xml lib_base
  SYSTEM PkgConfig::COROSYNC
)

systole_executable(crmd_dashboard_corosync_relay OUTPUT systole-corosync-metrics
  SOURCES corosync_relay_main.cc
  DEPS crmd_dashboard_action_protocol crmd_dashboard_corosync
  INSTALL ${SYSTOLE_DAEMON_DIRECTORY}
)

systole_library(crmd_dashboard_metrics
  SOURCES
    collector.cc
    corosync_relay.cc
    fence_test_series.cc
    health_series.cc
    history_series.cc
    last_change.cc
    metrics.cc
    pacemaker_series.cc
  DEPS crmd_dashboard_action_protocol crmd_dashboard_corosync crmd_facts policy_render_view policy_render policy_view policy_core lib_history lib_cluster lib_client lib_cli lib_xml lib_base
  SYSTEM PkgConfig::COROSYNC Threads::Threads
)

install(FILES alerts.yml grafana-dashboard.json DESTINATION share/systole/prometheus)

set(SYSTOLE_TEST_BUILD release)
set(tests ${CMAKE_SOURCE_DIR}/tests/unit/crmd/dashboard/metrics)
systole_test(crmd_dashboard_metrics_test SOURCES ${tests}/metrics_test.cc DEPS crmd_dashboard_metrics)
add_test(NAME crmd_dashboard_alerts_test COMMAND promtool test rules ${tests}/alerts_test.yml)
set_tests_properties(crmd_dashboard_alerts_test PROPERTIES LABELS "unit;release")
