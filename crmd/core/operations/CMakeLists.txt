# Target crmd_core_operations: operation history and the links to executors.
systole_core_library(crmd_core_operations
  SOURCES
    executor_link.cc
    failed_connections.cc
    history.cc
    history_entry.cc
    migration_targets.cc
    migration_times.cc
    node_reports.cc
    offline_records.cc
    operation_state.cc
    probe_parameters.cc
    remote_nodes.cc
    resource_requests.cc
    shutdown_locks.cc
    stream_positions.cc
    gated_orders.cc
    shown_claims.cc
    failure_streaks.cc
    lasting_failures.cc
    maintenance_end.cc
    deleted_resources.cc
    failed_stops.cc
    kept_services.cc
    track_records.cc
  DEPS crmd_core_attributes crmd_core_interlock
)
