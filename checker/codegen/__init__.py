"""The code generator: from a model's IR to machine code. It knows no search.

| part | job |
|---|---|
| `layout` | places the values of a state in cells, and packs those into words |
| `lower` | generates a model's kernels |
| `interfaces` | declares what each search may call in them |
| `dialect` | compiles kernels with LLVM, or interprets them |
| `reuse.py`, `tiering.py` | avoid generating and compiling twice, and optimise in the background |

Models and searches share one kernel dialect, a subset of Python over 64-bit words. A step can thus be inlined into
the search loop, and tests can interpret both without LLVM. Helpers are inlined and specialised. Code works on cells,
one integer per scalar, and repacks only the words that a step may change. Values above 32 cells, forged messages and
restart arguments are in memory, so code size does not grow with the bounds.

Compilation can outlast a search. A search therefore starts on baseline code, and searches share code across bounds. A
layout has no room for overflow until a step needs it. A check keeps LLVM's subprocess between its compilations.
"""
