# Tests of agents/native/.
add_subdirectory(common)
add_subdirectory(filesystem)
add_subdirectory(lvs)
add_subdirectory(health)
add_subdirectory(mirror)
