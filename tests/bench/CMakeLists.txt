# How long plans take, over growing clusters (dev bench policy).
set(SYSTOLE_TEST_BUILD release)

systole_library(policy_bench_cluster
  SOURCES generated_cluster.cc
  DEPS lib_base
)
systole_executable(policy_bench_cluster_writer
  OUTPUT policy_bench_cluster
  SOURCES write_cluster.cc
  DEPS policy_bench_cluster
)

add_test(NAME policy_shapes
         COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/shapes_test.py ${CMAKE_BINARY_DIR})
set_tests_properties(policy_shapes PROPERTIES LABELS "unit;release" TIMEOUT 300)

add_test(NAME bench_comparison COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/comparison_test.py)
set_tests_properties(bench_comparison PROPERTIES LABELS "unit;release" TIMEOUT 300)

# No test runs the following programs.
set(SYSTOLE_TEST_BUILD "")

# A large history for dev bench history.
systole_executable(history_writer
  OUTPUT history_writer
  SOURCES write_history.cc
  DEPS lib_history_store
)

find_package(benchmark QUIET)
if(benchmark_FOUND)
  systole_executable(policy_bench
    OUTPUT policy_bench
    SOURCES plan_benchmark.cc
    DEPS policy_bench_cluster policy_core lib_cib_model lib_xml benchmark::benchmark
  )
endif()

systole_executable(cluster_traffic
  OUTPUT cluster_traffic
  SOURCES traffic.cc
  DEPS crmd_core lib_cib_model policy_core
)
