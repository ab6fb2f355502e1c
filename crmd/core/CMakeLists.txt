# The parts, lowest first. The link test of each proves that it uses none above it.
add_subdirectory(wire)
add_subdirectory(interlock)
add_subdirectory(replication)
add_subdirectory(membership)
add_subdirectory(attributes)
add_subdirectory(operations)
add_subdirectory(transition)

# Target crmd_core: the controller as a deterministic state machine, which connects the parts.
systole_core_library(crmd_core
  SOURCES
    calls.cc
    checkpoint.cc
    controller.cc
    delivery_delays.cc
    dispatch.cc
    handover.cc
    image.cc
    ledger_events.cc
    node_changes.cc
    node_events.cc
    renumbering.cc
    reports.cc
    rounds.cc
  DEPS crmd_core_transition
)
