# Target crmd_core_wire: events, effects, messages and their encoding.
systole_core_library(crmd_core_wire
  SOURCES
    lineage.cc
    message.cc
    operation.cc
    running_parameters.cc
    transition_key.cc
  DEPS lib_base lib_model lib_cib
)
