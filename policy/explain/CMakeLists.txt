# Why a plan is as it is, as values; the tools put it into words.
systole_core_library(policy_explain
  SOURCES
    change.cc
    changer.cc
    contributions.cc
    explanation.cc
    names.cc
    trial.cc
    waits.cc
  DEPS policy_core lib_model lib_base
)
