"""One cluster on real kernels that lives through many faults and administrative tasks."""
