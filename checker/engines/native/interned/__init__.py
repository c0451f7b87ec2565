"""Search of a bounded network on interned states, with tables of local transitions.

A state is a few ids: one for each process's local state, one for the rest (shared fields and faults), and one for each
message in flight. The kernels here implement `packed_steps` on such states, so the breadth-first search runs on them
unchanged. They fill their tables on demand, by calling the model's machine code on packed states.
"""
