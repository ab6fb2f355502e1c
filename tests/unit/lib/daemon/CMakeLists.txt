systole_test(lib_daemon_test
  SOURCES
    event_loop_test.cc
    log_sink_test.cc
    own_node_test.cc
    process_setup_test.cc
    log_queue_test.cc
  DEPS lib_daemon
)
