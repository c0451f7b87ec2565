"""The recovery check: a search for reachable states from which a goal is unreachable.

It invents no state and no step. `semantics/raised_states.py` gives a state its counterparts at higher bounds, and
`semantics/recovery/silenced.py` keeps a bound from letting a timer fire.
"""
