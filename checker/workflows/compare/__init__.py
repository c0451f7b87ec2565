"""Compare two versions of a protocol: verdicts, transitions and property definitions.

A weakening must not depend on how far a search gets. Definitions, initial states, sequences of faults, the limits of
types and the `steps` are each compared completely. The lockstep search shows the differences in reachable states.
"""
