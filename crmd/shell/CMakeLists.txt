# Target crmd_shell: the controller's adapters to the world; and the daemon's main.
systole_library(crmd_shell_protocol
  SOURCES
    acknowledgement.cc
    attribute_protocol.cc
    cib_protocol.cc
    controller_protocol.cc
    daemon_metadata.cc
    daemon_options.cc
    element_text.cc
    group_views.cc
    start_state.cc
  DEPS crmd_core lib_base lib_xml lib_cib
)

systole_library(crmd_shell
  SOURCES
    agent_catalogue.cc
    agent_traits.cc
    alert_calls.cc
    alert_time.cc
    attribute_endpoint.cc
    checkpoint_file.cc
    cib_endpoint.cc
    cluster_adapter.cc
    conflict_files.cc
    controller_endpoint.cc
    endpoint_context.cc
    executor_adapter.cc
    fencer_adapter.cc
    identity.cc
    persistence.cc
    plan_inputs.cc
    planner.cc
    proxied_request.cc
    proxy_session.cc
    remote_connection.cc
    remote_connections.cc
    remote_door.cc
    remote_login.cc
    remote_proxies.cc
    remote_server.cc
    result_queue.cc
    scheduler_endpoint.cc
    shell.cc
    stamp_file.cc
    timers.cc
    worker.cc
  DEPS crmd_shell_protocol crmd_core lib_base lib_cib lib_client lib_cib_store lib_cib_model lib_cluster lib_daemon lib_ipc
       lib_ocf lib_process lib_remote policy_core
)

# One program under the name of each daemon whose work the controller does.
foreach(daemon based attrd schedulerd)
  systole_executable(crmd_stand_in_${daemon} OUTPUT pacemaker-${daemon}
    SOURCES stand_in_main.cc
    DEPS crmd_shell_protocol
    INSTALL lib/pacemaker
  )
endforeach()

systole_executable(crmd_controller OUTPUT pacemaker-controld
  SOURCES main.cc plan_calculation.cc
  DEPS crmd_shell lib_cli policy_core
  INSTALL lib/pacemaker
)
