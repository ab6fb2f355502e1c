"""Tests of the installed product on real Corosync. Each folder has its own runner."""
