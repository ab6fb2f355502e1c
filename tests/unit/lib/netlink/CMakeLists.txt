systole_test(lib_netlink_test SOURCES message_test.cc route_test.cc DEPS lib_netlink)
if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/ipvs/CMakeLists.txt)
  add_subdirectory(ipvs)
endif()
