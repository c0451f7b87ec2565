"""Let a counterexample compute the definition of its property when it is saved.

`Path("bug.json").write_text(trace.export("json"))` must store what `--trace` stores, or a replay could take a weaker
property for a fix. Most traces are never saved, so a result does not pay for that in advance.
"""

from __future__ import annotations

from dataclasses import replace

from ...traces import Trace
from ...traces.data import StoredDefinition


def define_on_demand(trace: Trace | None) -> Trace | None:
    """Return the same trace, whose JSON has the definition of its property."""
    return None if trace is None else replace(trace, define=_define)


def _define(trace: Trace) -> StoredDefinition | None:
    from .stored import with_definition  # slow to import

    return with_definition(trace).definition
