systole_test(lib_corosync_conf_test
  SOURCES
    parse_test.cc
  DEPS lib_corosync_conf
)
