systole_library(lib_text
  SOURCES command_line.cc environment_file.cc fence_error.cc known_secrets.cc masking.cc time_text.cc
  DEPS lib_base lib_xml
)
