systole_test(agents_executor_core_test
  SOURCES
    early_monitor_test.cc
    operations_test.cc
    property_test.cc
    recurring_test.cc
    resources_test.cc
    restart_test.cc
    watch_target_test.cc
    repetition_test.cc
  DEPS agents_executor_core
)
systole_long_test(agents_executor_random_lives agents_executor_core_test RandomLife.* 900)
