systole_library(crmd_cli_drill
  SOURCES
    drill.cc
    guard.cc
    planning.cc
    record.cc
    rehearsal.cc
  DEPS crmd_fences
)
