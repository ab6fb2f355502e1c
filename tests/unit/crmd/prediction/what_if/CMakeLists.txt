systole_test(crmd_what_if_test
  SOURCES
    ../../../policy/cluster.cc
    slices_test.cc
    what_if_test.cc
  DEPS crmd_cli_what_if crmd_what_if lib_cib_model lib_xml policy_bench_cluster properties_generator
)
add_test(NAME crmd_what_if_slices COMMAND crmd_what_if_test --gtest_filter=Slices.*)
set_tests_properties(crmd_what_if_slices PROPERTIES LABELS "long" TIMEOUT 3600 ENVIRONMENT SYSTOLE_ALL_SEEDS=1)
