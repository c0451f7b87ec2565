"""Proofs of protocols from bug reports, with lemmas that a language model wrote. `benchmarks.inference` runs them.

A proof class applies to its model once it is imported. So each file proves a subclass, and other benchmarks of the
same protocol still start without lemmas.
"""
