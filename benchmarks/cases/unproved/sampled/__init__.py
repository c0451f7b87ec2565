"""Protocols from bug reports, drawn at random to measure `prove`. `benchmarks.inference` lists the others."""
