"""Compare two versions of a protocol: verdicts, transitions and property definitions.

A weakening must not depend on how far a search gets. The lockstep search ends at the first changed step, and a pull
request may change one beside the premise. Initial states, sequences of faults and the limits of types are therefore
compared on their own, completely. The lockstep search adds what depends on a state.
"""
