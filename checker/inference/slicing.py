"""Leave out what the goals do not depend on. It would slow the solver and mislead the search."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace
from typing import Any

from ...models.language import Bag
from .. import ir
from ..engines.symbolic.code.properties import needed_histories
from ..engines.symbolic.context import EncodingContext
from ..ir.callgraph import fields_read, fields_written

_LIMITS = ("capacity", "duplicates")


def sliced(program: ir.Program, goals: Collection[str], added: Collection[str]) -> tuple[ir.Program, frozenset[str]]:
    """Return the program with only the history methods that the goals need or that write the `added` fields.

    Also return the fields that it no longer updates, which no lemma may read.
    """
    wanted = (declared for declared in program.properties if declared.name in goals)
    needed = needed_histories(program, (*wanted, *program.assumptions))
    written = {name: fields_written(program, program.functions[name]) for name in program.histories}
    kept = tuple(name for name in program.histories if name in needed or written[name].intersection(added))
    stale = frozenset(field for name in program.histories if name not in kept for field in written[name])
    return program.replaced(histories=kept), stale


def relaxed(context: EncodingContext) -> EncodingContext:
    """Remove the unbounded limits of the network, so that bounded instances need not count messages."""
    network = context.program.network
    if isinstance(network, Bag) and context.bound(network.capacity) is None:
        limits: dict[str, Any] = {name: None for name in _LIMITS if context.bound(getattr(network, name)) is None}
        network = replace(network, **limits)
    return replace(context, program=context.program.replaced(network=network))


def reads_any(program: ir.Program, function: str, fields: frozenset[str]) -> bool:
    """Return whether a function or its callees may read one of these fields."""
    return bool(fields and fields & fields_read(program, program.functions[function]))
