systole_library(crmd_cli_cluster
  SOURCES
    cluster.cc
    create.cc
    destroy.cc
    lifecycle.cc
    links.cc
    membership.cc
    new_conf.cc
    quorum_device.cc
    tune.cc
    unblock.cc
    votes.cc
  DEPS crmd_backups crmd_fences
)
