# Targets of crmd/dashboard/.
