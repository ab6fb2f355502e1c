# Targets of tests/unit/crmd/dashboard/.
