set(SYSTOLE_TEST_BUILD release)

systole_test(crmd_prediction_test
  SOURCES
    ../../policy/cluster.cc
    prediction_test.cc
    retry_policy_test.cc
  DEPS crmd_health crmd_prediction policy_render_view lib_cib_model lib_xml
)
