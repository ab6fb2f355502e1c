# Sub-folders of tests/unit/crmd/admin/, lowest first.
add_subdirectory(machines)
add_subdirectory(services)
add_subdirectory(cli)
