# Targets of crmd/cli/history/.
