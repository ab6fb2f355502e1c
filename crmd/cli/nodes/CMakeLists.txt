# Work on the machines of a cluster over ssh, for the commands cluster, fence, service, sync and check.
systole_library(crmd_cli_nodes
  SOURCES
    agent_check.cc
    conf_file.cc
    conf_rollout.cc
    connector.cc
    files.cc
    foreground.cc
    network.cc
    protocol.cc
    running_cluster.cc
    sbd.cc
    server.cc
    session.cc
    steps.cc
    timeouts.cc
    watched_paths.cc
    unit.cc
    unit_survey.cc
    unit_guards.cc
    calling_user.cc
    cluster_files.cc
    managed_units.cc
  DEPS crmd_facts crmd_prediction lib_ocf lib_process_child
)
