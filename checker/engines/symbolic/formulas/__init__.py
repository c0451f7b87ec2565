"""Symbolic values, and the Z3 formulas that operations on them build."""
