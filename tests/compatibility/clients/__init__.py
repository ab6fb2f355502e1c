"""Tests that run real clients against Systole and against Debian's Pacemaker."""
