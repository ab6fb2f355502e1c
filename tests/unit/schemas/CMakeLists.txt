systole_test(schemas_test
  SOURCES
    excerpt_test.cc
    language_test.cc
    upgrade_test.cc
  DEPS lib_cib properties_generator
)
add_dependencies(schemas_test schemas)
