# The guard's files and its socket, for the programs that follow it or set it up.
systole_library(lib_witness SOURCES settings.cc DEPS lib_model lib_process_child)
