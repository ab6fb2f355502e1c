# The guard's files and its socket, for the programs that follow it or set it up.
systole_library(lib_witness SOURCES board.cc etcd_version.cc requests.cc settings.cc state_folder.cc DEPS lib_model lib_process_child)
