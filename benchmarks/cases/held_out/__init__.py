"""Reported bugs in protocols of their own, which are held out from tuning the default search.

Each `NAME.py` has only guarantees as properties, and `NAME_fixed.py` corrects it. A line of `traces.txt` has a bug's
name, the guarantee that it breaks, the bounds and the steps, as in `guarantees.txt`. The steps need not be the fewest.
"""
