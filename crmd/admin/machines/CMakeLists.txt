# Work on the machines of a cluster: connections, steps and their runner.
systole_library(crmd_admin_machines
  SOURCES
    agent_check.cc
    calling_user.cc
    conf_file.cc
    conf_rollout.cc
    connector.cc
    corosync_key.cc
    environment.cc
    files.cc
    foreground.cc
    machine.cc
    managed_units.cc
    mount_points.cc
    network.cc
    new_node.cc
    protocol.cc
    runner.cc
    running_cluster.cc
    sbd.cc
    server.cc
    session.cc
    site.cc
    ssh_routes.cc
    step.cc
    timeouts.cc
    unit_containers.cc
    start_conditions.cc
    unit_survey.cc
    watched_paths.cc
    witness_files.cc
  DEPS crmd_survey_conditions crmd_survey_request crmd_facts crmd_prediction lib_ocf lib_process_child lib_witness
)

install(PROGRAMS set_id.py DESTINATION share/systole RENAME set-id)
