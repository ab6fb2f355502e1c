# The kernel's netlink interface: requests, links, addresses, and notifications of changes.
pkg_check_modules(MNL REQUIRED IMPORTED_TARGET libmnl)
systole_library(lib_netlink
  SOURCES
    addresses.cc
    ip_address.cc
    links.cc
    message.cc
    route_events.cc
    routes.cc
    socket.cc
  DEPS lib_base
  SYSTEM PkgConfig::MNL
)
add_subdirectory(ipvs)
