"""All that decides a property, in a form that can be compared across versions of a model and stored in a trace.

One definition serves `compare`, the gate and saved traces. `parts.py` has it as a set of parts, each a digest of code
followed by its names, so renames are inferred and not declared. `slices.py` separates the ghost writes of a step from
its protocol code. Traces store the parts, so a change to a digest needs a new `SCHEME`.
"""
