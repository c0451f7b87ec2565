"""Symmetry reduction: one state stands for all that differ from it only by a permutation."""
