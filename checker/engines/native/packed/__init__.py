"""Multithreaded breadth-first search over packed states.

It starts soonest, and stops at the first violation. It stores no paths; a second pass in a fixed order finds the trace.
"""
