"""The native engine: searches that run a model's machine code on all cores.

| folder | search |
|---|---|
| `packed` | breadth-first, on a bounded network |
| `interned` | the same for long searches, with tables of local transitions |
| `tables` | the unbounded network |
| `walks` | random walks |
| `cycles` | fair cycles, for temporal properties |
| `recovery` | paths to a recovery goal |

They build on `base`, and not on each other, except that `interned` extends `packed`. In a folder, `search.py` drives
the `kernels`, `cells.py` lays out their memory, and `linking.py` joins them with the model's code. `running.py`
compiles a model for a search, and `explorer.py` runs one of the first three.
"""
