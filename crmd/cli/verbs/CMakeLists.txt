# The everyday commands: move, drain, resume, start, stop, restart, cleanup, maintenance and undo.
systole_library(crmd_cli_verbs
  SOURCES cleanup.cc moves.cc switches.cc temporary.cc undo.cc running.cc subject.cc
  DEPS crmd_cli_apply
)
