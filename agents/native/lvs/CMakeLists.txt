# Targets of agents/native/lvs/.
