systole_test(agents_native_lvs_test
  SOURCES checker_test.cc table_test.cc
  DEPS agents_native_lvs_checks agents_native_lvs_control
)
