"""Tests on a stock Debian 13 in QEMU; see doc/internals/stock.md."""
