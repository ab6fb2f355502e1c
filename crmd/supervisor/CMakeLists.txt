systole_core_library(crmd_supervisor_core
  SOURCES
    core.cc
  DEPS lib_base
)

systole_library(crmd_supervisor
  SOURCES
    child_command.cc
    process_finder.cc
    protocol.cc
    helper_keeper.cc
    reset_guard.cc
    sbd_watcher.cc
    shell.cc
  DEPS crmd_supervisor_core lib_base lib_daemon lib_ipc lib_process lib_xml
  SYSTEM PkgConfig::SYSTEMD
)

systole_executable(pacemakerd
  OUTPUT pacemakerd
  SOURCES main.cc
  DEPS crmd_supervisor lib_cli lib_client lib_cluster
  INSTALL sbin
)
