# Plain values that the cores share: the snapshot of a cluster and the graph of a transition.
systole_core_library(lib_model
  SOURCES abandoned_stops.cc
    assumptions.cc comparison.cc execution.cc graph.cc holds.cc kept_ties.cc plan_units.cc scalars.cc
    mirror_report.cc progress_text.cc
    node_warnings.cc text.cc properties.cc waits.cc
    impairments.cc fence_method.cc agent_traits.cc service.cc witness.cc
    readiness.cc rows.cc agent_hazard.cc drbd_state.cc data_journal.cc left_monitors.cc
  DEPS lib_base
)
