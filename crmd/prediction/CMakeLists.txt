# What a cluster will do until it settles.
systole_core_library(crmd_prediction
  SOURCES cluster_model.cc new_outages.cc operation_result.cc outages.cc prediction.cc reasons.cc
          transition.cc components.cc
  DEPS policy_explain policy_view policy_core lib_model lib_base
)
