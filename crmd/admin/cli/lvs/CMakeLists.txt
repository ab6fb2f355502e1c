systole_library(crmd_admin_cli_lvs
  SOURCES listing.cc lvs.cc resources.cc
  DEPS agents_native_lvs_control crmd_facts lib_netlink
)
