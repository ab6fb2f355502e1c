systole_library(lib_corosync_conf
  SOURCES
    interpret.cc
    lines.cc
    parse.cc
    source.cc
  DEPS lib_base lib_cluster lib_process_child
)
