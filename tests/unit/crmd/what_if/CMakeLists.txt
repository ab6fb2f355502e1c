set(SYSTOLE_TEST_BUILD release)

systole_test(crmd_what_if_test
  SOURCES
    ../../policy/cluster.cc
    slices_test.cc
    what_if_test.cc
  DEPS crmd_admin_cli_what_if crmd_what_if lib_cib_model lib_xml policy_bench_cluster properties_generator
)
systole_long_test(crmd_what_if_slices crmd_what_if_test Slices.* 3600)
