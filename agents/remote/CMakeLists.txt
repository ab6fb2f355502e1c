# The daemon of remote nodes, guests and bundles: the executor behind the remote protocol.
systole_library(agents_remote
  SOURCES
    container_init.cc
    gateway.cc
    listener.cc
    remote_daemon.cc
    session_store.cc
    tool_proxy.cc
    watchdog_check.cc
  DEPS agents_executor_shell lib_remote lib_text
)

# sbd recognizes the daemon by the path of its program, so the other names are the links. It is not
# installed by systole_executable(), which would generate a man page as for a tool.
systole_executable(agents_remote_daemon
  OUTPUT pacemaker-remoted
  SOURCES main.cc
  DEPS agents_remote lib_cli
)
add_dependencies(agents_remote_daemon agents_executor_finder agents_executor_keeper)
systole_install_program(agents_remote_daemon sbin)
install(FILES pacemaker-remoted.8 DESTINATION share/man/man8)
foreach(name pacemaker_remoted systole-remote)
  file(CREATE_LINK pacemaker-remoted ${CMAKE_CURRENT_BINARY_DIR}/${name} SYMBOLIC)
  file(CREATE_LINK pacemaker-remoted.8 ${CMAKE_CURRENT_BINARY_DIR}/${name}.8 SYMBOLIC)
  install(FILES ${CMAKE_CURRENT_BINARY_DIR}/${name} DESTINATION sbin)
  install(FILES ${CMAKE_CURRENT_BINARY_DIR}/${name}.8 DESTINATION share/man/man8)
endforeach()
