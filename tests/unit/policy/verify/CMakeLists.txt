systole_test(policy_verify_test
  SOURCES
    ../cluster.cc
    plan_problems_test.cc
    problems_test.cc
  DEPS policy_verify policy_core lib_cib_model
)
