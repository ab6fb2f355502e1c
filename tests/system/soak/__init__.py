"""The exerciser: random faults on real Corosync nodes, audited from outside the cluster manager."""
