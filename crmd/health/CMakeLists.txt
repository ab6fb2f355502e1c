# The table of findings, and the functions of the rows that degrade the cluster.
systole_library(crmd_health
  SOURCES cluster.cc judge.cc mirrors.cc nodes.cc resources.cc standbys.cc table.cc witness.cc
  DEPS policy_render_view policy_view lib_model lib_base
)
