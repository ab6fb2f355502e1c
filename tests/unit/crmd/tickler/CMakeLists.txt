systole_test(crmd_tickler_test
  SOURCES conflicts_test.cc lists_test.cc service_addresses_test.cc wire_test.cc
  DEPS crmd_tickler
)
