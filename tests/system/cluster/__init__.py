"""The demo, and tests and benchmarks on clusters of real Corosync nodes in namespaces."""
