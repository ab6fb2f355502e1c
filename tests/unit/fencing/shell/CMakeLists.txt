systole_test(fencing_shell_test
  SOURCES
    agent_runner_test.cc
    cib_reader_test.cc
    codec_test.cc
    fencer_daemon_test.cc
    hang_detector_test.cc
    metadata_test.cc
    permission_test.cc
    request_reader_test.cc
    standing_test.cc
    stonith_service_test.cc
  DEPS fencing_shell fencing_tools
)
