"""The group `mirror`: days of a mirrored database on machines with kernels of their own."""
