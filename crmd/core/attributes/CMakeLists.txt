# Target crmd_core_attributes: transient node attributes.
systole_core_library(crmd_core_attributes
  SOURCES
    attribute_pattern.cc
    attribute_queue.cc
    attribute_state.cc
    attribute_table.cc
    attributes.cc
    node_lifecycle.cc
    planned_attributes.cc
  DEPS crmd_core_membership
)
