systole_test(crmd_shell_test
  SOURCES
    adapters/agent_traits_test.cc
    adapters/alert_calls_test.cc
    endpoints/attribute_protocol_test.cc
    storage/checkpoint_file_test.cc
    endpoints/cib_protocol_test.cc
    endpoints/controller_protocol_test.cc
    daemon_metadata_test.cc
    endpoints/endpoints_test.cc
    adapters/agent_catalogue_test.cc
    adapters/group_views_test.cc
    identity_test.cc
    storage/persistence_test.cc
    storage/plan_inputs_test.cc
    remote/proxied_request_test.cc
    remote/proxy_session_test.cc
    remote/remote_proxies_test.cc
    remote/remote_server_test.cc
    adapters/result_queue_test.cc
    storage/save_queue_test.cc
    storage/stamp_file_test.cc
    start_state_test.cc
    storage/stored_formats_test.cc
    worker_test.cc
  DEPS crmd_shell
)
systole_test(crmd_shell_carrier_test SOURCES carrier/address_resources_test.cc DEPS crmd_shell_carrier)
systole_test(crmd_shell_history_test
  SOURCES history/event_maker_test.cc history/cause_tracker_test.cc
  DEPS crmd_shell
)

systole_test(crmd_shell_warnings_test
  SOURCES
    warnings/clock_offsets_test.cc
    warnings/disk_space_test.cc
    warnings/link_watch_test.cc
    warnings/silence_watch_test.cc
    warnings/impairment_watch_test.cc
  DEPS crmd_shell_warnings
)
systole_test(crmd_shell_problems_test
  SOURCES ../../policy/cluster.cc problems/announcer_test.cc
  DEPS crmd_shell_problems crmd_facts
)
