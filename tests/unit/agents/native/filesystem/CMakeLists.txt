systole_test(agents_native_filesystem_test
  SOURCES plan_test.cc record_test.cc
  DEPS agents_native_filesystem_actions
)
