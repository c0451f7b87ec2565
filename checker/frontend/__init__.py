"""The compiler front end: translates a model's Python source to the IR and reports errors with their location.

It rejects what it cannot translate, including code that can observe aliasing or lazy evaluation that the IR lacks.

`usage.py` records a model's calls of `sent`, `heard`, `sync` and `has_lost_writes`, its loops, and who can forge a
message. The semantics reads them as `ModelFacts`, and raises an error on an unforeseen call or a broken guard rule.
Introspection is done before workers fork and kept for one check only, because a notebook may edit a model in place.
"""

from .caching.translations import compile_model
from .checks.unused import check_unused
from .errors import ERROR_TEMPLATES, ModelErrors

__all__ = ["ERROR_TEMPLATES", "ModelErrors", "check_unused", "compile_model"]
