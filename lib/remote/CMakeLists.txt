# The protocol of remote CIB administration: framing, TLS, connections for clients and the daemon.
systole_library(lib_remote
  SOURCES
    client.cc
    connection.cc
    frame.cc
    gnutls.cc
    node_settings.cc
    plain_stream.cc
    tls.cc
  DEPS lib_base lib_daemon lib_ipc lib_process_child
  SYSTEM ${CMAKE_DL_LIBS}
)
