# Target crmd_shell: the controller's adapters to the world; and the daemon's main.
systole_library(crmd_shell_protocol
  SOURCES
    endpoints/acknowledgement.cc
    endpoints/attribute_protocol.cc
    endpoints/cib_protocol.cc
    endpoints/controller_protocol.cc
    daemon_metadata.cc
    daemon_options.cc
    endpoints/element_text.cc
    adapters/group_views.cc
    start_state.cc
  DEPS crmd_core lib_base lib_xml lib_cib
)

systole_library(crmd_shell_history
  SOURCES
    history/cause_tracker.cc
    history/feed_server.cc
    history/status_notice.cc
  DEPS crmd_core_attributes lib_history_feed
)

# Finds lost links, near misses, a nearly full disk and clocks that differ.
systole_library(crmd_shell_warnings
  SOURCES
    warnings/clock_check.cc
    warnings/clock_offsets.cc
    warnings/disk_space.cc
    warnings/link_watch.cc
    warnings/observer.cc
    warnings/silence_watch.cc
    warnings/impairment_watch.cc
    warnings/machine_sample.cc
  DEPS lib_cluster_statistics lib_model lib_process
  SYSTEM PkgConfig::COROSYNC Threads::Threads
)

# Finds the address resources that have no carrier.
systole_library(crmd_shell_carrier
  SOURCES carrier/address_resources.cc carrier/carrier_survey.cc
  DEPS lib_cib lib_model lib_netlink lib_xml
)

# Decides which problems of the status are announced, and when.
systole_library(crmd_shell_problems
  SOURCES problems/alarms.cc problems/announcements.cc problems/announcer.cc
  DEPS crmd_health policy_view lib_model lib_base
)

systole_library(crmd_shell
  SOURCES
    adapters/agent_catalogue.cc
    adapters/agent_traits.cc
    adapters/alert_calls.cc
    adapters/alert_time.cc
    endpoints/attribute_endpoint.cc
    storage/checkpoint_file.cc
    endpoints/cib_endpoint.cc
    adapters/cluster_adapter.cc
    storage/conflict_files.cc
    endpoints/controller_endpoint.cc
    endpoints/endpoint_context.cc
    adapters/executor_adapter.cc
    adapters/fencer_adapter.cc
    history/event_maker.cc
    history/history_feed.cc
    identity.cc
    storage/persistence.cc
    storage/plan_inputs.cc
    adapters/plan_calculation.cc
    adapters/planner.cc
    remote/proxied_request.cc
    remote/proxy_session.cc
    remote/remote_connection.cc
    remote/remote_connections.cc
    remote/remote_door.cc
    remote/remote_login.cc
    remote/remote_proxies.cc
    remote/remote_server.cc
    adapters/result_queue.cc
    endpoints/masked_cib.cc
    endpoints/scheduler_endpoint.cc
    endpoints/sync_points.cc
    shell.cc
    storage/stamp_file.cc
    adapters/timers.cc
    warnings/node_warnings.cc
    worker.cc
    remote/request_log.cc
    remote/resumable_connection.cc
    carrier/carrier_watch.cc
    worker_watch.cc
    endpoints/claim_requests.cc
    host/host_watch.cc
    host/leftover_watch.cc
    host/marker_set.cc
    host/own_attributes.cc
    host/reach_watch.cc
    problems/problem_watch.cc
  DEPS agents_executor_bus crmd_survey_conditions crmd_shell_carrier crmd_shell_history crmd_shell_protocol crmd_shell_warnings crmd_core lib_base lib_cib lib_client lib_cib_store lib_cib_model lib_cluster lib_daemon lib_ipc
       lib_ocf lib_process lib_remote policy_core crmd_facts crmd_shell_problems
)

# One program under the name of each daemon whose work the controller does.
foreach(daemon based attrd schedulerd)
  systole_executable(crmd_stand_in_${daemon} OUTPUT pacemaker-${daemon}
    SOURCES stand_in_main.cc
    DEPS crmd_shell_protocol
    INSTALL ${SYSTOLE_DAEMON_DIRECTORY} COMBINED daemons
  )
endforeach()

systole_executable(crmd_controller OUTPUT pacemaker-controld
  SOURCES main.cc
  DEPS crmd_shell lib_cli policy_core
  INSTALL ${SYSTOLE_DAEMON_DIRECTORY} COMBINED daemons
)
systole_sources_with_exceptions(remote/remote_connection.cc remote/remote_proxies.cc warnings/observer.cc)
