systole_test(lib_cib_test
  SOURCES
    access_test.cc
    attribute_sets_test.cc
    digest_test.cc
    fence_devices_test.cc
    document_property_test.cc
    document_test.cc
    patchset_test.cc
    request_test.cc
    store_test.cc
    version_test.cc
    properties_test.cc
  DEPS lib_cib lib_cib_store
)
systole_long_test(lib_cib_properties lib_cib_test DocumentProperty.*:PatchsetProperty.* 900)
