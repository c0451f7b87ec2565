"""Symbolic values, and the Z3 formulas that operations on them build.

`terms.py` builds them through Z3's C API, because its Python layer takes longer than the operations. A table that is
keyed by the address of a term must hold that term, or Z3 may give the address to another.
"""
