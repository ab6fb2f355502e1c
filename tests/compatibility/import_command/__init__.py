"""Tests of `systole import` that need no cluster."""
