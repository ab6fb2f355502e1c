systole_test(lib_import_test
  SOURCES all_formats_test.cc heartbeat_test.cc keepalived_test.cc ldirectord_test.cc patterns_test.cc piranha_test.cc
  DEPS lib_import
)
