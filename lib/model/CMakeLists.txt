# Plain values that the cores share: the snapshot of a cluster and the graph of a transition.
systole_core_library(lib_model
  SOURCES assumptions.cc comparison.cc execution.cc graph.cc holds.cc plan_units.cc scalars.cc text.cc
    properties.cc
  DEPS lib_base
)
