# The everyday commands: move, drain, resume, start, stop, restart, cleanup, maintenance and undo.
systole_library(crmd_cli_verbs
  SOURCES
    cleanup.cc
    moves.cc
    running.cc
    switches.cc
    undo.cc
  DEPS crmd_change crmd_services
)
