# The tickler: it tells the clients of a service address that their connections are lost.
# It also corrects the source of UDP answers, and defends the addresses against other machines.
systole_core_library(crmd_tickler_core
  SOURCES
    core/conflicts.cc
    core/connection.cc
    core/lists.cc
    core/reset_schedule.cc
    core/segment.cc
    core/update.cc
  DEPS lib_base
)

systole_library(crmd_tickler
  SOURCES
    address_filter.cc
    claim_tap.cc
    conflict_watch.cc
    held_addresses.cc
    kernel_tables.cc
    sender.cc
    service_addresses.cc
    syn_watch.cc
    tickler.cc
    udp_answers.cc
    udp_rules.cc
  DEPS agents_native_ip_claims crmd_tickler_core lib_cib lib_client lib_cluster lib_netlink_ipvs lib_netlink_tcp lib_process
)

systole_executable(crmd_tickler_main OUTPUT systole-tickler
  SOURCES main.cc
  DEPS crmd_tickler
  INSTALL ${SYSTOLE_DAEMON_DIRECTORY} COMBINED daemons
)
