# ocf:systole:lvs. One program is both the agent (agent/) and the daemon that it starts (director/).
pkg_check_modules(CURL REQUIRED IMPORTED_TARGET libcurl)

# Pure: the parameters, the health of servers, and the table that follows from both.
systole_library(agents_native_lvs_table
  SOURCES
    table/check_reader.cc
    table/config.cc
    table/drain_list.cc
    table/health.cc
    table/option_reader.cc
    table/parameters.cc
    table/reconcile.cc
    table/words.cc
  DEPS agents_native_common lib_netlink_ipvs
)

# How the agent and `systole lvs` reach the daemon. It must not need libcurl, which would slow the start of `systole`.
systole_library(agents_native_lvs_control
  SOURCES
    control/channel.cc
    control/records.cc
    control/report.cc
    control/run_files.cc
  DEPS agents_native_lvs_table
)

systole_library(agents_native_lvs_checks
  SOURCES
    checks/checker.cc
    checks/command_probe.cc
    checks/http_probe.cc
    checks/probe.cc
    checks/socket_probe.cc
  DEPS agents_native_lvs_table lib_daemon lib_process
  SYSTEM PkgConfig::CURL
)

systole_library(agents_native_lvs
  SOURCES
    agent/actions.cc
    agent/checker_process.cc
    agent/claim.cc
    agent/node_setup.cc
    agent/sync_protection.cc
    agent/unserved_attribute.cc
    director/director.cc
    director/kernel_table.cc
    director/request_server.cc
  DEPS agents_native_lvs_checks agents_native_lvs_control lib_remote
)

systole_native_agent(agents_native_lvs_main AGENT lvs SOURCES main.cc DEPS agents_native_lvs)
