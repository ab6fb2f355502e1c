# What each failure would do: the analysis behind `systole what-if` and the dashboard's matrix.
systole_library(crmd_what_if
  SOURCES
    analysis.cc
    by_service.cc
    ending.cc
    failures.cc
    lean_snapshot.cc
    report.cc
    report_json.cc
    simulation.cc
    slices.cc
  DEPS crmd_prediction crmd_facts
  SYSTEM Threads::Threads
)

# The JSON library takes longer to compile than all the rest.
set_source_files_properties(report_json.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
