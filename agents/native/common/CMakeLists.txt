# The framework of a compiled OCF agent. It links no shared library, so that agents start quickly.
systole_library(agents_native_common
  SOURCES
    agent.cc
    call.cc
    daemon_process.cc
    file_lock.cc
    metadata.cc
    parameter.cc
    small_file.cc
    syslog_socket.cc
  DEPS lib_base lib_process_child
)

systole_library(agents_native_ping SOURCES ping.cc DEPS lib_netlink lib_process)
