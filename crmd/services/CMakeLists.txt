# Services: their value, their resources, their file, and their work on machines.
systole_library(crmd_services
  SOURCES
    balancer.cc
    cluster_files.cc
    companions.cc
    edit_review.cc
    group.cc
    members.cc
    needs.cc
    node_work.cc
    relations.cc
  DEPS agents_native_health_target crmd_mirrors
)
