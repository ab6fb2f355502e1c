systole_test(crmd_what_if_test
  SOURCES
    ../../../policy/cluster.cc
    what_if_test.cc
  DEPS crmd_cli_what_if crmd_what_if lib_cib_model lib_xml
)
