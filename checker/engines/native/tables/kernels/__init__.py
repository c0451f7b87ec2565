"""The kernels of the table search. They are the same for every model, and call its code through addresses.

`a` is the arena, `w` the region of a worker, and `s` the temporary arena of the per-process analysis.
"""
