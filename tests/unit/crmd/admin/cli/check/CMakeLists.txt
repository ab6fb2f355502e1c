systole_test(crmd_admin_cli_check_test
  SOURCES
    failover_test.cc
    machine_test.cc
    rules_test.cc
    switch_rules_test.cc
    unit_containers_test.cc
    units_test.cc
  DEPS crmd_admin_cli_check lib_cib_model
)
