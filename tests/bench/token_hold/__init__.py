"""Measures what Corosync's seqno_unchanged_const saves and costs. See "Corosync's idle token" in doc/measurements.md."""
