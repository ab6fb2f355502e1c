find_package(BZip2 REQUIRED)

systole_library(lib_ipc
  SOURCES
    client.cc
    compression.cc
    connect_error.cc
    credentials.cc
    dashboard_account.cc
    frame.cc
    parts.cc
    probe.cc
    qb_poll_handlers.cc
    send_queue.cc
    server.cc
    sudo_user.cc
  DEPS lib_base lib_daemon
  SYSTEM PkgConfig::QB BZip2::BZip2
)
