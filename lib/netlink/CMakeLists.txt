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

# The kernel's tables of TCP connections.
systole_library(lib_netlink_tcp SOURCES conntrack.cc tcp_sockets.cc DEPS lib_netlink)
add_subdirectory(ipvs)
