# The kernel's IP virtual server table.
systole_library(lib_netlink_ipvs
  SOURCES
    attributes.cc
    kernel.cc
    table.cc
  DEPS lib_netlink
)
