systole_library(lib_text SOURCES environment_file.cc fence_error.cc masking.cc time_text.cc DEPS lib_base lib_xml)
