# Targets of tests/unit/agents/native/lvs/.
