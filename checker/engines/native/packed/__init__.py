"""Multithreaded breadth-first search over packed states.

It starts soonest, and stops at the first violation. While that is cheap, it keeps the reference engine's order and a
trail of about one byte for each state, which gives the trace at once. Otherwise a second pass does so.
"""
