# What the agents ip and lvs-realserver share.
systole_library(agents_native_network
  SOURCES held_settings.cc kept_routes.cc service_address.cc
  DEPS agents_native_common lib_netlink
)
