# Targets of crmd/recorder/.
