# Targets of tests/unit/lib/history/.
