# What holds for every plan, over random clusters: program policy_properties. `./dev test --long`
# has it try many more.
set(SYSTOLE_TEST_BUILD release)

systole_library(properties_generator
  SOURCES
    cluster_generator.cc
    constraint_generator.cc
    markup.cc
    resource_generator.cc
    status_generator.cc
  DEPS lib_base
)
systole_executable(policy_properties
  OUTPUT policy_properties
  SOURCES
    configured.cc
    disturbance.cc
    exceptions.cc
    main.cc
    order.cc
    properties.cc
    test_cluster.cc
  DEPS properties_generator crmd_simulate policy_core lib_cib_model
)
add_test(NAME policy_properties COMMAND policy_properties --clusters 1000)
add_test(NAME policy_properties_blocked_remote COMMAND policy_properties --first 155303289 --clusters 1)
add_test(NAME policy_properties_fenced_guest COMMAND policy_properties --file ${CMAKE_CURRENT_SOURCE_DIR}/leaves_fenced_guest.xml)
set_tests_properties(policy_properties policy_properties_blocked_remote policy_properties_fenced_guest
                     PROPERTIES LABELS "unit;release" TIMEOUT 600)

# Takeovers from a node with every history of failures. `./dev test --long` tries all cases.
systole_executable(policy_takeovers
  OUTPUT policy_takeovers
  SOURCES order.cc takeover/lives.cc takeover/main.cc takeover/settings.cc
  DEPS properties_generator policy_core lib_cib_model
)
add_test(NAME policy_takeovers COMMAND policy_takeovers --every 97)
set_tests_properties(policy_takeovers PROPERTIES LABELS "unit;release" TIMEOUT 600)

# The same clusters after one everyday change, planned by us and by Debian's crm_simulate.
systole_executable(policy_changes
  OUTPUT policy_changes
  SOURCES
    everyday.cc
    test_cluster.cc
    write_changes.cc
  DEPS properties_generator crmd_simulate policy_core lib_cib_model
)
add_test(NAME policy_differential
         COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/differential.py --build ${CMAKE_BINARY_DIR})
set_tests_properties(policy_differential
                     PROPERTIES LABELS "conformance" SKIP_RETURN_CODE 77)
