# Target crmd_core_transition: what the coordinator does: plans, actions and fencing.
systole_core_library(crmd_core_transition
  SOURCES
    action_limits.cc
    actions.cc
    coordination.cc
    coordination_state.cc
    coordinator_watch.cc
    description.cc
    fence_targets.cc
    fences.cc
    held_stops.cc
    owed_work.cc
    recovery_first.cc
    repeated_fencings.cc
    shown_waits.cc
    transition.cc
    unfinished_work.cc
    unit_timeouts.cc
    refusals.cc
  DEPS crmd_core_operations
)
