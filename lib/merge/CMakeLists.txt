systole_library(lib_merge SOURCES undo.cc DEPS lib_base lib_text lib_xml)
