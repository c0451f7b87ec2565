"""The real code behind external processes: programs and Python functions that answer request lines.

A node is a function of its input history. `System` keeps that history as the node's state, so replay and shrinking do
not depend on the node's key. A broken connection is a notice in each queue, and an interrupted step is a crash of the
earlier history. A launcher adopts the node's orphans, so they die with quorate.

Time passes on all nodes in one step, so clocks need no relation of their own, and no state mixes two times. An asyncio
node is a forked process: that is slower, but no list of variables to restore could be complete.
"""
