systole_native_agent(agents_native_ip
  AGENT ip
  SOURCES
    actions.cc
    announcers.cc
    config.cc
    interface.cc
    main.cc
    neighbours.cc
    packets.cc
  DEPS agents_native_network
  STATIC_RUNTIME
)
