# Sub-folders of agents/, lowest first.
add_subdirectory(alerts)
add_subdirectory(executor)
add_subdirectory(remote)
add_subdirectory(ocf)
add_subdirectory(native)
add_subdirectory(guard)
add_subdirectory(command)
add_subdirectory(tester)
