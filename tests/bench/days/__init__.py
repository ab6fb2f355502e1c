"""Judges a two-node cluster by what its client sees in ordinary faults. See "Ordinary faults" in doc/measurements.md."""
