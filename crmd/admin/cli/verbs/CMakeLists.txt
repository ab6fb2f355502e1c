# The everyday commands: move, drain, resume, start, stop, restart, cleanup, maintenance and undo.
systole_library(crmd_admin_cli_verbs
  SOURCES
    cleanup.cc
    moves.cc
    running.cc
    switches.cc
    undo.cc
  DEPS crmd_admin_change crmd_admin_services
)
