# Tests of crmd/core.
systole_test(crmd_core_test
  SOURCES
    action_limits_test.cc
    agreement_test.cc
    alerts_test.cc
    ancestry_test.cc
    attribute_pattern_test.cc
    attribute_queue_test.cc
    attribute_table_test.cc
    bootstrap_test.cc
    calls_test.cc
    checkpoint_test.cc
    coordination_test.cc
    dampening_test.cc
    durability_test.cc
    fencing_test.cc
    history_entry_test.cc
    history_test.cc
    membership_test.cc
    message_test.cc
    negotiation_test.cc
    node_names_test.cc
    operations_test.cc
    pending_nodes_test.cc
    permission_test.cc
    receipts_test.cc
    redundancy_test.cc
    remote_nodes_test.cc
    running_parameters_test.cc
    shutdown_test.cc
    silence_test.cc
    transition_test.cc
    watchdog_test.cc
    whole_replacement_test.cc
    winding_down_test.cc
  DEPS crmd_core
)

# The controller together with the policy engine.
systole_test(crmd_transitions_test
  SOURCES
    interrupted_migration_test.cc
    owed_work_test.cc
  DEPS crmd_core lib_cib_model policy_core
)
