# Plain values that the cores share: the snapshot of a cluster and the graph of a transition.
systole_core_library(lib_model SOURCES comparison.cc execution.cc graph.cc holds.cc scalars.cc text.cc DEPS lib_base)
