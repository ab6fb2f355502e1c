systole_library(crmd_cli_drill
  SOURCES drill.cc guard.cc planning.cc record.cc rehearsal.cc
  DEPS crmd_cli_apply crmd_cli_fence crmd_cli_nodes crmd_cli_verbs
)
