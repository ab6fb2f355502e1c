systole_test(crmd_verify_test SOURCES verify_test.cc DEPS crmd_verify)
add_dependencies(crmd_verify_test schemas)
