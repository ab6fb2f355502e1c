systole_test(lib_text_test SOURCES environment_file_test.cc masking_test.cc DEPS lib_text)
