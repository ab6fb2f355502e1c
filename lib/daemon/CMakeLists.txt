systole_library(lib_daemon
  SOURCES
    activity_marker.cc
    demand_file.cc
    environment.cc
    event_loop.cc
    log_sink.cc
    own_node.cc
    process_setup.cc
    protocol_setting.cc
    reset_demand.cc
    log_queue.cc
    kill_record.cc
    node_reset.cc
  DEPS lib_base
  SYSTEM PkgConfig::QB Threads::Threads
)
systole_sources_with_exceptions(log_queue.cc process_setup.cc)
