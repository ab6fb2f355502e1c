set(SYSTOLE_TEST_BUILD release)

systole_test(crmd_tools_test
  SOURCES
    cibadmin_test.cc
    cibsecret_test.cc
    crm_attribute_test.cc
    crm_resource_test.cc
    crm_ticket_test.cc
    remote_cluster_test.cc
    restart_test.cc
    small_tools_test.cc
  DEPS crmd_tools
)
add_dependencies(crmd_tools_test schemas)

add_subdirectory(crm_rule)
add_subdirectory(crm_simulate)
add_subdirectory(crm_verify)
add_subdirectory(iso8601)
add_subdirectory(monitor)
