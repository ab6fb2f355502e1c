# Targets of lib/netlink/.
