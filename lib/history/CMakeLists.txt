pkg_check_modules(SQLITE REQUIRED IMPORTED_TARGET sqlite3)
pkg_check_modules(ZLIB REQUIRED IMPORTED_TARGET zlib)

# What the controller needs to feed the recorder. It does not link SQLite.
systole_library(lib_history_feed
  SOURCES frame_socket.cc record.cc secrets.cc
  DEPS lib_base lib_daemon lib_text
)

systole_library(lib_history_store
  SOURCES
    access_filter.cc
    compression.cc
    configuration_diff.cc
    database.cc
    database_source.cc
    event_table.cc
    open_source.cc
    periods.cc
    retention.cc
    schema.cc
    state_table.cc
    subscription.cc
  DEPS lib_history_feed lib_cib
  SYSTEM PkgConfig::SQLITE PkgConfig::ZLIB
)

# Queries: incidents, outages and availability, and their JSON.
systole_library(lib_history
  SOURCES
    availability.cc
    decision_outages.cc
    event_filter.cc
    event_order.cc
    event_text.cc
    gap_outages.cc
    incident_summary.cc
    incidents.cc
    instance_log.cc
    json.cc
    json_writer.cc
    layout.cc
    lost_starts.cc
    outages.cc
    query.cc
    incident_search.cc
    remote_outages.cc
    resource_edits.cc
    service_log.cc
    sightings.cc
    warnings.cc
    failure_series.cc
  DEPS lib_history_store lib_model
)
# The JSON library takes longer to compile than all the rest.
set_source_files_properties(json_writer.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
