# Target crmd_core_membership: the states of the nodes, and who coordinates.
systole_core_library(crmd_core_membership
  SOURCES
    condemnation.cc
    member_states.cc
    membership.cc
    membership_state.cc
    naming.cc
    node_entries.cc
    node_removal.cc
    pending_nodes.cc
    roster.cc
    shutdown.cc
    watchdog.cc
  DEPS crmd_core_replication
)
