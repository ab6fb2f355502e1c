systole_test(crmd_iso8601_test SOURCES dates_test.cc DEPS crmd_iso8601)
