systole_test(lib_ocf_test
  SOURCES
    agent_test.cc
    answer_test.cc
    environment_test.cc
    metadata_test.cc
    service_metadata_test.cc
    unit_name_test.cc
  DEPS lib_ocf
)
