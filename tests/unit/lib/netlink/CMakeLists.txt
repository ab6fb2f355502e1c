systole_test(lib_netlink_test SOURCES message_test.cc route_test.cc DEPS lib_netlink)
