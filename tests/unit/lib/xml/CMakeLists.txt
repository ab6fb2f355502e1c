systole_test(lib_xml_test
  SOURCES
    child_index_test.cc
    document_test.cc
    element_test.cc
    name_test.cc
    repair_test.cc
    schema_test.cc
    write_test.cc
    xpath_test.cc
  DEPS lib_xml
)
