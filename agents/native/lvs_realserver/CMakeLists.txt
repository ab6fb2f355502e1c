systole_native_agent(agents_native_lvs_realserver
  AGENT lvs-realserver
  SOURCES main.cc
  DEPS agents_native_network
)
