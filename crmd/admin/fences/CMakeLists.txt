# Fence devices in the configuration, and requests to the fencer.
systole_library(crmd_admin_fences
  SOURCES
    ask_fencer.cc
    devices.cc
    levels.cc
    node_fencer.cc
    path_testing.cc
    profiles.cc
    questions.cc
    race.cc
    result_text.cc
    witness_certificates.cc
    witness_host.cc
    witness_node.cc
    witness_paths.cc
    witness_steps.cc
  DEPS crmd_admin_mirrors lib_ipc
)
