# The state of a cluster as typed values, which every status output renders.
systole_core_library(policy_view
  SOURCES
    actions.cc
    build_view.cc
    failures.cc
    intent.cc
    last_drill.cc
    mirrors.cc
    obstacles.cc
    resources.cc
    services.cc
    standbys.cc
    warnings.cc
    witness.cc
    readiness.cc
  DEPS policy_core lib_model lib_base
)
