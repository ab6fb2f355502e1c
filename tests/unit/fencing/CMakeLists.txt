# Tests of fencing.
add_subdirectory(core)
add_subdirectory(shell)
add_subdirectory(tools)
add_subdirectory(agents)
add_subdirectory(witness)
