set(SYSTOLE_TEST_BUILD release)

systole_test(crmd_admin_services_test SOURCES agent_text_test.cc services_file_test.cc DEPS crmd_admin_services)
target_compile_definitions(crmd_admin_services_test PRIVATE RELEASE_4_SERVICES="${CMAKE_CURRENT_SOURCE_DIR}/release-4.xml")
systole_long_test(generated_services crmd_admin_services_test "*.Generated*" 900)
