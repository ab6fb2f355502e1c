# Tests of agents/executor.
add_subdirectory(core)
add_subdirectory(finder)
add_subdirectory(shell)
