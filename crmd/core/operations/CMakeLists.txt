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
    unseen_migrations.cc
  DEPS crmd_core_attributes
)
# When GCC 12 inlines the move of a Report, it also warns about the alternatives that the variant does not hold.
target_compile_options(crmd_core_operations PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-error=maybe-uninitialized>)
