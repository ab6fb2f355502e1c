# Targets of tests/unit/crmd/recorder/.
