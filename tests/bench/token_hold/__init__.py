"""Measures what seqno_unchanged_const saves and costs. See "Corosync's idle token" in doc/internals/benchmarks.md."""
