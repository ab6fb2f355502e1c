# The connection to systemd, which the controller uses too.
systole_library(agents_executor_bus
  SOURCES active_units.cc bus_connection.cc systemd_bus.cc
  DEPS lib_daemon
  SYSTEM PkgConfig::SYSTEMD
)

# The executor's process: agents, journal, endpoint.
systole_library(agents_executor_shell
  SOURCES
    agent_result.cc
    agent_runner.cc
    endpoint.cc
    executor.cc
    fencer_devices.cc
    finder_client.cc
    journal.cc
    local_transport.cc
    mount_events.cc
    record_codec.cc
    secrets.cc
    systemd_units.cc
    watcher.cc
    orphans.cc
    space_reserve.cc
    unit_adoption.cc
    unit_files.cc
    unit_pauses.cc
    paused_checks.cc
    held_writes.cc
    hold.cc
  DEPS lib_witness agents_executor_bus agents_executor_core agents_executor_run_file lib_client lib_ocf lib_process lib_ipc lib_xml
       lib_mounts lib_netlink lib_text
  SYSTEM PkgConfig::SYSTEMD
)
