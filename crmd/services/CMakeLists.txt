# Services: their value, their resources, their file, and their work on machines.
file(GLOB kinds CONFIGURE_DEPENDS kinds/*.cc)
systole_library(crmd_services
  SOURCES
    candidates.cc
    cluster_files.cc
    description.cc
    edit_review.cc
    kinds.cc
    needed_files.cc
    node_work.cc
    relations.cc
    service.cc
    service_change.cc
    unit_takeover.cc
    wishes.cc
    words.cc
    writing.cc
    ${kinds}
  DEPS agents_native_health_target crmd_mirrors
)
