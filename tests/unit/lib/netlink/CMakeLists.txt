# Targets of tests/unit/lib/netlink/.
