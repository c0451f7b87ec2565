"""The search for a path to a recovery goal, in machine code. `semantics.recovery` is its definition.

Dives settle almost all start states. The kernels are the same for every model, and call its steps by address.
Predicates stay in Python, behind decision trees over the fields that they read, so no goal is too rich for machine
code.
"""
