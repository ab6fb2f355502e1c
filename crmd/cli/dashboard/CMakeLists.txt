# Targets of crmd/cli/dashboard/.
