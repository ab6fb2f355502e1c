# Targets of agents/native/.
add_subdirectory(lvs)
