"""The tests. Run their Python programs as modules from the root of the checkout: python3 -m tests.system.cluster.run."""
