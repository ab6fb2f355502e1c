# The witness's guard, the tickler and the fencer talk to the neighbours too.
systole_library(agents_native_ip_claims
  SOURCES announcers.cc claims.cc neighbours.cc packets.cc
  DEPS agents_native_network
)

systole_native_agent(agents_native_ip
  AGENT ip
  SOURCES
    actions.cc
    attachment.cc
    config.cc
    corosync_socket.cc
    holdings.cc
    interface.cc
    main.cc
    ownership.cc
    source_order.cc
  DEPS agents_native_ip_claims lib_witness
)
