# The program systole: the libraries that its commands share, lowest first, and then the commands.
add_subdirectory(change)
add_subdirectory(machines)
add_subdirectory(mirrors)
add_subdirectory(fences)
add_subdirectory(services)
add_subdirectory(backups)
add_subdirectory(cli)
