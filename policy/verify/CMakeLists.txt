# What is wrong with a configuration.
systole_library(policy_verify
  SOURCES
    constraint_checks.cc
    failure_words.cc
    fate_checks.cc
    find_problems.cc
    invalid_dates.cc
    loop_checks.cc
    meta_checks.cc
    node_checks.cc
    operation_checks.cc
    option_checks.cc
    outcome_checks.cc
    reference_checks.cc
    remark_texts.cc
    resource_checks.cc
    rule_checks.cc
    state_checks.cc
    value_checks.cc
  DEPS policy_core lib_cib_model lib_cli lib_xml lib_base
)
