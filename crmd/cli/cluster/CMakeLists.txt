systole_library(crmd_cli_cluster
  SOURCES
    cluster.cc
    create.cc
    lifecycle.cc
    membership.cc
    new_conf.cc
    new_node.cc
    quorum_device.cc
    tune.cc
    unblock.cc
    votes.cc
    destroy.cc
    links.cc
  DEPS crmd_cli_apply crmd_cli_backup_archive crmd_cli_fence crmd_cli_nodes
)
