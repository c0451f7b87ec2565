"""Find the parameters on which a value in a state may depend.

    require(self.left < self.requests)    # only disables a step
    self.left = self.requests             # stored: with more requests, the same run ends in another state

Missing one lets the recovery check start from a state that no run has, whereas an extra one only costs a sample.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ...models.language.arithmetic import names_in
from ...models.language.memo import once_per_check
from ..ir.callgraph import walk_reachable
from ..ir.expressions import (
    Call,
    Conditional,
    Domain,
    Equal,
    Every,
    Expr,
    Local,
    MakeRecord,
    MakeTuple,
    MapItem,
    MapUpdate,
    Parameter,
    ReadField,
    Replace,
    Widen,
)
from ..ir.fits import parts
from ..ir.frozen import Node
from ..ir.printer import show_expr
from ..ir.program import Program
from ..ir.statements import Assert, Assign, Broadcast, Require, Return, Send, ToField
from ..ir.types import Int, MapT, SeqT, SymbolT, Type
from ..ir.walk import children, walk
from ..semantics.raised_states import StoredBounds

_IGNORES_KEYS = Assign, Call, Conditional, Equal, MakeRecord, MakeTuple, MapItem, MapUpdate, Replace, Return, Widen
"""The nodes that pass on or look into a map, and do the same however many keys it has."""


@once_per_check
def find_stored_bounds(program: Program) -> StoredBounds:
    """Return the parameters that defaults, or steps outside their guards, depend on, and the maps that steps fill."""
    fields = (*program.shared, *(field for process in program.processes for field in process.fields))
    defaults: dict[str, list[Expr]] = {}
    parameters = set[str]()
    for field in fields:
        defaults.setdefault(field.name, []).append(field.default)
        parameters.update(node.name for node in walk(field.default) if isinstance(node, Parameter))
    if program.uncompiled:
        parameters.update(parameter.name for parameter in program.parameters)
    filled, refills = set[str](), set[int]()
    later = list(_walk_effects(program, [step for step in program.steps if step not in program.initial]))
    for node in later:
        if not isinstance(node, Assign):
            continue
        for target, value in zip(node.targets, node.values, strict=False):
            if not (isinstance(target, ToField) and isinstance(value, Every)):
                continue
            if all(_has_same_constant(value, default) for default in defaults.get(target.name, ())):
                refills.add(id(value))
            else:
                filled.add(target.name)
    for node in (*later, *_walk_effects(program, program.initial)):
        if isinstance(node, Parameter):
            parameters.add(node.name)
        elif isinstance(node, Domain) or (isinstance(node, Every) and id(node) not in refills):
            parameters.update(_sizes_of(node.type))
        elif not isinstance(node, _IGNORES_KEYS):  # such as a loop over a map, or its length
            for operand in children(node):
                if isinstance(operand, Expr) and type(operand.type) is MapT:
                    parameters.update(_sizes_of(operand.type))
    return StoredBounds(frozenset(parameters), frozenset(filled))


def _walk_effects(program: Program, steps: Iterable[str]) -> Iterator[Node]:
    """Yield the nodes of these steps and their callees, except the guards and assertions without effects."""
    visited = set(steps)
    waiting: list[Node] = [statement for name in sorted(visited) for statement in program.functions[name].body]
    while waiting:
        node = waiting.pop()
        if isinstance(node, Require | Assert) and not _has_effects(program, node):
            continue
        yield node
        waiting += children(node)
        if isinstance(node, Call):
            for name in sorted(set(node.functions) - visited):
                visited.add(name)
                waiting += program.functions[name].body


def _has_effects(program: Program, test: Node) -> bool:
    return any(isinstance(node, ToField | Send | Broadcast) for node in walk_reachable(program, test))


def _has_same_constant(fill: Expr, default: Expr) -> bool:
    if isinstance(fill, Every) and isinstance(default, Every):
        return _has_same_constant(fill.value, default.value)
    if any(isinstance(node, Parameter | Local | ReadField | Call) for node in walk(fill)):
        return False
    return show_expr(fill) == show_expr(default)


def _sizes_of(type_: Type) -> Iterator[str]:
    """Yield the parameters that decide which values a type has, or which keys if it is a map."""
    if isinstance(type_, MapT):
        yield from _sizes_of(type_.key)
        return
    bounds = []
    if isinstance(type_, Int):
        bounds = [type_.lo, type_.hi]
    elif isinstance(type_, SeqT):
        bounds = [type_.most]
    elif isinstance(type_, SymbolT):
        bounds = [type_.cls.size]
    for bound in filter(None, bounds):
        yield from names_in(bound)
    for part in parts(type_):
        yield from _sizes_of(part)
