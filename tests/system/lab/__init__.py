"""Tests on machines with their own kernels and disks."""
