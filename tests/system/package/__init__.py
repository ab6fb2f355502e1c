"""Tests that install the Debian packages on a clean system."""
