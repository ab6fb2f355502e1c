# What holds for every plan, over random clusters: program policy_properties. `./dev test --long`
# has it try many more.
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
set_tests_properties(policy_properties PROPERTIES LABELS "unit" TIMEOUT 600)
