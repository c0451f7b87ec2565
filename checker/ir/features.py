"""Queries about quorum receive and sync points, which the engines share."""

from __future__ import annotations

from collections.abc import Mapping

from ...models.language.memo import once_per_check
from .callgraph import direct_callees, walk_reachable
from .expressions import Heard, HeardWhere, IsDown, IsFaulty, ReadField, Sent, UnderWay
from .frozen import Node
from .program import Function, Program
from .statements import Sync
from .types import RecordT
from .walk import walk

HEARD = (Heard, HeardWhere)
"""The expressions that ask who has sent a message."""


def heard_class(node: Heard | HeardWhere) -> RecordT:
    """Return the message class that an expression asks about."""
    record = node.message.type if isinstance(node, Heard) else node.target.type
    assert isinstance(record, RecordT)
    return record


def heard_classes(program: Program, *functions: str) -> tuple[RecordT, ...]:
    """Return the message classes that these functions or their callees ask about. The default is every step."""
    hearing = hearing_functions(program)
    roots = [program.functions[name] for name in functions or program.steps if name in hearing]
    return tuple(dict.fromkeys(heard_class(n) for n in walk_reachable(program, *roots) if isinstance(n, HEARD)))


def hearing_functions(program: Program) -> frozenset[str]:
    """Return the functions that may call `heard`, directly or through calls."""
    return functions_with(program, *HEARD)


def syncing_functions(program: Program) -> frozenset[str]:
    """Return the functions that may reach a sync point, directly or through calls."""
    return functions_with(program, Sync)


def constant_invariants(program: Program) -> frozenset[str]:
    """Return the invariants that depend only on parameters and identities."""
    reading = functions_with(program, ReadField, Sent, UnderWay, IsDown, IsFaulty, *HEARD)
    return frozenset(invariant.name for invariant in program.invariants if invariant.function not in reading)


def functions_with(program: Program, *kinds: type[Node]) -> frozenset[str]:
    """Return the functions that contain a node of these classes, or whose transitive callees do."""
    own, calls = _contents(program.functions)
    found = {name for name, classes in own.items() if any(issubclass(cls, kinds) for cls in classes)}
    while more := {name for name, callees in calls.items() if name not in found and callees & found}:
        found |= more
    return frozenset(found)


@once_per_check
def _contents(functions: Mapping[str, Function]) -> tuple[dict[str, set[type]], dict[str, frozenset[str]]]:
    """Return the node classes and the direct callees of each function."""
    own = {name: set(map(type, walk(*function.body))) for name, function in functions.items()}
    return own, {name: frozenset(direct_callees(*function.body)) for name, function in functions.items()}
