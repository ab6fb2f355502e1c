"""The back end for a stock Debian in QEMU."""
