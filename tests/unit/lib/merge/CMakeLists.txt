systole_test(lib_merge_test SOURCES undo_test.cc DEPS lib_merge)
