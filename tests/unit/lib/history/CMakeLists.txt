systole_test(lib_history_test
  SOURCES
    availability_test.cc
    incidents_test.cc
    incomplete_evidence_test.cc
    long_history_test.cc
    remote_outages_test.cc
    secrets_test.cc
    storage_test.cc
    time_text_test.cc
    obstacles_test.cc
  DEPS lib_history
)
set_tests_properties(lib_history_test PROPERTIES TIMEOUT 600)
