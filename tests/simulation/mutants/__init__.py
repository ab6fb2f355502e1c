"""Planted bugs that the simulator has to find."""
