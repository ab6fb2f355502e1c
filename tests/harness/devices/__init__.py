"""Servers that imitate fence devices for Debian's fence agents. registry.py starts them in a rack."""
