# Sub-folders of tests/unit/crmd/, lowest first.
add_subdirectory(core)
add_subdirectory(shell)
add_subdirectory(supervisor)
add_subdirectory(prediction)
add_subdirectory(tools)
add_subdirectory(recorder)
add_subdirectory(dashboard)
add_subdirectory(cli)
