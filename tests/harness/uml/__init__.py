"""The back end for machines with kernels of their own (user-mode Linux), and the sites that are built from them."""
