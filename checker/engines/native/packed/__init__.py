"""Multithreaded breadth-first search over packed states.

It starts soonest, and stops at the first violation. While that is cheap, it keeps the reference engine's order and a
trail of about one byte for each state, which gives the trace at once. Otherwise a second pass does so.

Threads expand each level in batches, and insert the fingerprints of new states into a shared table without locks. The
search gives up the order if a state takes less than a microsecond, or if the threads wait for the insertions, as they
do on many cores. A second pass is also needed if the trail's file cannot be written, after a search of interned states
with symmetry, and if the search goes on after the violation. It keeps the order, and has its trail in memory.
"""
