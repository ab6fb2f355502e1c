# Cluster states with the plan that they must give: TOPIC/NAME_AS_A_SENTENCE/{input.xml,expect}.
systole_test(scenario_test
  SOURCES
    scenario.cc
    scenario_test.cc
  DEPS policy_explain policy_core lib_cib_model lib_xml
)

systole_test(reasons_test
  SOURCES
    reasons_test.cc
  DEPS policy_explain policy_core lib_cib_model lib_xml
)

# The corpus has a test of its own in tests/compatibility/conformance, which is not among the quick ones.
set_tests_properties(reasons_test PROPERTIES ENVIRONMENT "GTEST_FILTER=Reasons.*")
target_compile_definitions(reasons_test
                           PRIVATE SYSTOLE_CORPUS="${corpus}/xml")
