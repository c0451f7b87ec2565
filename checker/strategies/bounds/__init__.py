"""The bounds of a model: how they can change, and which values it supports.

For every phase, `parameters/uses.py` says what each parameter limits, and `byzantine_sizes.py` how a Byzantine
cluster grows. `facts.py` collects their answers in `Bounds`, `adjust.py` raises and lowers bounds, and `frontier.py`
says which of them could still add states to a search.

At changed bounds, `failures.py` judges the errors, assertions and stuck states. The source only suggests a cause; an
experiment on the reference engine has to remove the failure. A trace that repeats a message first gets resends
(`reduction/resends.py`), and then a search of the protocol's own network. What stays undecided is a warning with the
trace.

Beyond the bound of a type, `overruns.py` judges a counterexample, and `within_types.py` helps to find enough room.
"""
