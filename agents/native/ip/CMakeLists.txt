systole_native_agent(agents_native_ip
  AGENT ip
  SOURCES
    actions.cc
    announcers.cc
    attachment.cc
    claims.cc
    config.cc
    corosync_socket.cc
    holdings.cc
    interface.cc
    main.cc
    neighbours.cc
    ownership.cc
    packets.cc
  DEPS agents_native_network
  STATIC_RUNTIME
)
