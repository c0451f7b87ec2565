"""Multithreaded breadth-first search and simulation in machine code.

A bounded network has several searches:

- The one over packed states starts soonest and stops at the first violation. It stores no paths; a second pass in a
  fixed order finds the trace.
- `interned` is for long searches of a `Bag` or `Fifo`. Its steps are table lookups behind the interface of generated
  code, so the same search and cross-checks apply.
- Temporal properties need the state graph, since cycles allow no reduction. Each engine builds that graph, and the same
  kernels find fair cycles.

In `tables`, the search of the unbounded network, a state covers those with fewer messages. A pass that
over-approximates can only prove; a more precise one decides what it reports.
"""

from .explorer import NativeExplorer
from .model import NativeModel
from .program import compile_program, interpret_program, load_program, program_source, program_units
from .walker import NativeWalker
