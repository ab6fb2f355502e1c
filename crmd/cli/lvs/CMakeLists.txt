# Targets of crmd/cli/lvs/.
