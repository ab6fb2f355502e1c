# The rules and the failover estimate: functions of values, without input or output.
systole_library(crmd_cli_check_rules
  SOURCES
    attribute_rules.cc
    cluster_rules.cc
    dependencies.cc
    drbd_rule.cc
    facts.cc
    failover.cc
    fence_paths.cc
    fencing_rules.cc
    fixes.cc
    operation_rules.cc
    rules.cc
    sbd_settings.cc
    watchdog_rules.cc
  DEPS policy_core fencing_configuration lib_history lib_ocf
)

systole_library(crmd_cli_check
  SOURCES boot_units.cc check.cc gather.cc report.cc
  DEPS crmd_cli_check_rules crmd_cli_input lib_corosync_conf lib_ipc lib_process
)
install(FILES ${CMAKE_SOURCE_DIR}/schemas/api/check-1.schema.json DESTINATION share/systole/schemas)
