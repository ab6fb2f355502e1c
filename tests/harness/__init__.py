"""Nodes, network switch and power switch for the demo and for the cluster, lab, client and package tests.

lab               the interface of all machines, nodes in namespaces, and the switch that connects them
machines          nodes with their own kernels (user-mode Linux)
systemd_machine   nodes in namespaces that boot systemd
root              Debian root file systems for nodes
power_switch      the server behind the fence device
control           the labctl command
processes         process identifiers that are safe against PID reuse
cluster           the base class of cluster tests, and configurations for them
operated          the base class of tests that start and stop each node themselves
suite             the test runner
"""
