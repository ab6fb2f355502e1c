systole_core_library(fencing_core
  SOURCES
    action.cc
    action_result.cc
    attempts.cc
    checks.cc
    device.cc
    history.cc
    negotiation.cc
    plan.cc
    registry.cc
    rejoin.cc
    requests.cc
    runs.cc
    split.cc
    state.cc
    step.cc
    sync.cc
    topology.cc
    turns.cc
    unfencing.cc
    watchdog.cc
    invariants.cc
  DEPS lib_base
)

add_subdirectory(fence_test)
