"""Judges a cluster by what its client sees. See "Ordinary faults" and "Sick machines" in doc/internals/benchmarks.md."""
