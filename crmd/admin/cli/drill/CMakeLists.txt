systole_library(crmd_admin_cli_drill
  SOURCES
    drill.cc
    guard.cc
    planning.cc
    reachability.cc
    record.cc
    rehearsal.cc
  DEPS agents_native_health_target crmd_admin_fences crmd_admin_services
)
