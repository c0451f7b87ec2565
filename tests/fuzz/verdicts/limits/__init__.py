"""Models whose types name a parameter, and every command that gives a verdict on them.

Each model has a correct twin, and most have a slip. `case.py` says which outcomes are right, and `SLIP_OUTCOME` in a
model narrows that to one. A proof may stay unfinished, or name the bounds that it keeps. A model that only its author
can judge must be open, and decided once its bounds and sizes are declared.
"""
