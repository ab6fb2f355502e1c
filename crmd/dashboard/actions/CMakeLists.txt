# What the server and the broker share.
systole_library(crmd_dashboard_action_protocol
  SOURCES action.cc channel.cc
  DEPS lib_process_child
)

systole_library(crmd_dashboard_actions
  SOURCES action_api.cc broker_link.cc login.cc throttle.cc
  DEPS crmd_dashboard_action_protocol crmd_dashboard_http
)

systole_executable(crmd_dashboard_broker OUTPUT systole-action-broker
  SOURCES broker_main.cc broker_session.cc
  DEPS crmd_dashboard_action_protocol lib_ipc
  INSTALL ${SYSTOLE_DAEMON_DIRECTORY}
)
