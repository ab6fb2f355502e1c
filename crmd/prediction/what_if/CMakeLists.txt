# What each failure would do: the analysis behind `systole what-if` and the dashboard's matrix.
systole_library(crmd_what_if
  SOURCES
    analysis.cc
    ending.cc
    failures.cc
    fence_paths.cc
    lean_snapshot.cc
    quorum.cc
    report.cc
    report_json.cc
    simulation.cc
  DEPS crmd_prediction fencing_configuration fencing_core lib_corosync_conf lib_cib lib_xml lib_base
  SYSTEM Threads::Threads
)

find_package(nlohmann_json 3.11 REQUIRED)
target_link_libraries(crmd_what_if PRIVATE nlohmann_json::nlohmann_json)
# The JSON library takes longer to compile than all the rest.
set_source_files_properties(report_json.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
