# Sub-folders of fencing/, lowest first.
add_subdirectory(core)
add_subdirectory(shell)
add_subdirectory(witness)
add_subdirectory(tools)
add_subdirectory(agents)
