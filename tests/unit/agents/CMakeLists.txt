# Sub-folders of tests/unit/agents/, lowest first.
add_subdirectory(executor)
add_subdirectory(remote)
add_subdirectory(ocf)
add_subdirectory(native)
add_subdirectory(tester)
add_subdirectory(alerts)
