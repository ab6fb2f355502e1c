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
    requests.cc
    runs.cc
    state.cc
    step.cc
    sync.cc
    topology.cc
    unfencing.cc
    watchdog.cc
  DEPS lib_base
)

add_subdirectory(fence_test)
