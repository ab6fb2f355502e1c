# The small program that finds the processes, mount point or link of a resource for the executor.
systole_library(agents_executor_finder_lib
  SOURCES
    daemons.cc
    pid_files.cc
    read_file.cc
  DEPS lib_process_child lib_base
)
systole_executable(agents_executor_finder
  OUTPUT systole-watch-finder
  SOURCES main.cc
  DEPS agents_executor_finder_lib
  INSTALL ${SYSTOLE_DAEMON_DIRECTORY}
)
