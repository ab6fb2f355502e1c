systole_library(crmd_cli_service
  SOURCES
    adding.cc
    balancer.cc
    changing.cc
    guarding.cc
    companions.cc
    edit_review.cc
    group.cc
    members.cc
    needs.cc
    node_work.cc
    relations.cc
    service.cc
    showing.cc
  DEPS agents_native_health_target crmd_cli_apply crmd_cli_mirror crmd_cli_nodes
)
