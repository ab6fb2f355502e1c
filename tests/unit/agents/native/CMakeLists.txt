# Tests of agents/native/.
add_subdirectory(common)
add_subdirectory(lvs)
