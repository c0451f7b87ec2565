"""Reductions that make search on an unbounded network feasible. README.md has the proof that they lose nothing."""
