# Targets of crmd/cli/agent/.
