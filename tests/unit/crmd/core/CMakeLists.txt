# Tests of crmd/core.
systole_test(crmd_core_test
  SOURCES
    transition/action_limits_test.cc
    replication/agreement_test.cc
    replication/alerts_test.cc
    replication/ancestry_test.cc
    attributes/attribute_pattern_test.cc
    attributes/attribute_queue_test.cc
    attributes/attribute_table_test.cc
    replication/bootstrap_test.cc
    calls_test.cc
    checkpoint_test.cc
    transition/coordination_test.cc
    attributes/dampening_test.cc
    attributes/planned_attributes_test.cc
    replication/client_request_test.cc
    replication/durability_test.cc
    transition/fencing_test.cc
    operations/history_entry_test.cc
    operations/history_test.cc
    membership/membership_test.cc
    wire/message_test.cc
    replication/negotiation_test.cc
    replication/node_names_test.cc
    operations/operations_test.cc
    membership/pending_nodes_test.cc
    replication/permission_test.cc
    wire/receipts_test.cc
    replication/redundancy_test.cc
    operations/remote_monitors_test.cc
    operations/remote_nodes_test.cc
    wire/running_parameters_test.cc
    membership/shutdown_test.cc
    replication/silence_test.cc
    transition/transition_test.cc
    membership/watchdog_test.cc
    replication/whole_replacement_test.cc
    transition/winding_down_test.cc
    transition/repeated_fencings_test.cc
    replication/usable_cib_test.cc
    delivery_delays_test.cc
    transition/held_stops_test.cc
  DEPS crmd_core
)

# The controller together with the policy engine.
systole_test(crmd_transitions_test
  SOURCES
    transition/blocked_instances_test.cc
    transition/fence_targets_test.cc
    transition/in_flight_test.cc
    transition/interrupted_migration_test.cc
    transition/kept_ties_test.cc
    transition/migration_sequences_test.cc
    transition/owed_work_test.cc
    transition/renamed_instances_test.cc
    transition/shown_waits_test.cc
    transition/unknown_state_test.cc
  DEPS crmd_core lib_cib_model policy_core policy_view
)
systole_long_test(crmd_migration_sequences crmd_transitions_test Seeds/MigrationSequence.* 1800)

# Nodes that are added, renumbered, stopped and restarted, with the real policy engine.
systole_test(crmd_nodes_test
  SOURCES
    handover_test.cc
    membership/kept_services_test.cc
    membership/lost_nodes_test.cc
    membership/node_entries_test.cc
    membership/roster_test.cc
    operations/spared_nodes_test.cc
    renumbering_test.cc
  DEPS crmd_core lib_cib_model policy_core
)

systole_test(crmd_interlock_test
  SOURCES
    interlock/ledger_test.cc
    interlock/shown_claims_test.cc
  DEPS crmd_core lib_cib_model policy_core
)

# tests/simulation/mutants runs these cases again with their fixes turned off.
systole_test(crmd_earlier_fixes_test
  SOURCES interlock/earlier_fixes_test.cc
  DEPS crmd_core lib_cib_model policy_core
)
