# Targets of tests/unit/agents/tester/.
