# The executor as a deterministic state machine.
systole_core_library(agents_executor_core
  SOURCES
    action.cc
    activity.cc
    early_monitor.cc
    requests.cc
    restore.cc
    results.cc
    step.cc
    watch_target.cc
    repetition.cc
  DEPS lib_model lib_base
)
