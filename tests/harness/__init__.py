"""Machines, networks and devices for the tests. CONTRIBUTING.md has a table of the four back ends.

site                    Computer and Site, with the operations that all back ends share
lab                     nodes in namespaces, and the switch that the kernels of uml and qemu use too
systemd_machine, rack   nodes in namespaces that boot systemd
uml                     nodes with kernels of their own (user-mode Linux)
qemu                    a stock Debian in QEMU
devices                 IPMI, etcd, the quorum server, and simulated fence devices
root                    Debian root file systems for nodes
power_switch            the server behind the fence device
control                 the labctl command
processes               process identifiers that are safe against PID reuse
cluster                 the base class of cluster tests, and configurations for them
operated                the base class of tests that start and stop each node themselves
examples, reader        run the examples of the manual
recipe                  runs the recipes of the manual
suite                   the test runner
long                    the stages of ./dev long
"""
