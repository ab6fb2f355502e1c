# Targets of agents/tester/.
