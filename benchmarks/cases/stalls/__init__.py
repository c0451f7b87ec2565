"""Whole protocols that get stuck: each `NAME.py` violates a recovery goal, and `NAME_fixed.py` corrects it."""
