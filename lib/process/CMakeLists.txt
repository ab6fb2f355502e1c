# Programs: starting, capturing, killing. Reading and writing whole files.
# lib_process_child needs no event loop; small helper programs link it alone.
systole_library(lib_process_child
  SOURCES
    capture.cc
    child.cc
    command.cc
    descriptor_limit.cc
    file.cc
    find_program.cc
    pidfd.cc
    private_folder.cc
    process_group.cc
    processor.cc
    spawn.cc
    start_time.cc
    priority.cc
    thread_activity.cc
    questions.cc
  DEPS lib_base
)
systole_library(lib_process
  SOURCES
    runner.cc
  DEPS lib_process_child lib_daemon
)

systole_library(lib_process_combined_program SOURCES combined_program.cc)
