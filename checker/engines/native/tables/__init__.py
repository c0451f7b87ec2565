"""The search of an unbounded network, over tables of local transitions.

A state covers those with fewer messages. A pass that over-approximates can only prove; a more precise one decides what
it reports.
"""
