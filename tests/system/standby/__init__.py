"""Judges whether the status notices a standby that has drifted away from the serving node."""
