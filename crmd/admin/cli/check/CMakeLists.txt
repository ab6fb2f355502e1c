# The rules and the failover estimate: functions of values, without input or output.
systole_library(crmd_admin_cli_check_rules
  SOURCES
    attribute_rules.cc
    booth.cc
    cluster_rules.cc
    corosync_rules.cc
    dependencies.cc
    drbd_rule.cc
    facts.cc
    failover.cc
    fence_level_rules.cc
    fence_paths.cc
    fencing_rules.cc
    fixes.cc
    link_rules.cc
    mount_rules.cc
    operation_rules.cc
    rules.cc
    switch_rules.cc
    stability_rules.cc
    standby_rules.cc
    watchdog_rules.cc
    unit_rules.cc
    suggestions.cc
    takeover_rules.cc
    witness_rules.cc
    readiness_rules.cc
  DEPS crmd_facts crmd_admin_services lib_ocf
)

systole_library(crmd_admin_cli_check
  SOURCES ask_nodes.cc boot_units.cc check.cc gather.cc report.cc switch_check.cc compare_nodes.cc
  DEPS crmd_admin_cli_check_rules lib_ipc lib_process
)
