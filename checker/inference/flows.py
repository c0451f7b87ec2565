"""The flow of values through the steps of one process class."""

from __future__ import annotations

import itertools
from collections.abc import Hashable, Iterator

from networkx.utils import UnionFind

from .. import ir
from ..ir.callgraph import reachable_functions, walk_reachable
from ..ir.features import heard_classes
from .grammar import types_in

Site = Hashable
"""A place that holds a value: the name of a field, a record class with a field, or a function with a variable."""


class Flows:
    """The sites between which steps copy or compare values, whatever the order of their statements.

    `tallied` has the message classes whose senders the process may count.
    """

    def __init__(self, program: ir.Program, process: ir.ProcessClass) -> None:
        self._program = program
        self._linked: UnionFind[Site] = UnionFind()
        self._ordered: list[tuple[Site, Site]] = []
        for function in reachable_functions(program, *process.steps):
            for node in ir.walk(function):
                self._record(function.name, node)
        self.heard = heard_classes(program, *process.steps)
        self.tallied = [*(handler.message for handler in process.handlers if self._collects(handler)), *self.heard]

    def links(self, one: Site, other: Site) -> bool:
        """Return whether assignments, messages and tests of equality connect two sites."""
        return bool(self._linked[one] == self._linked[other])

    def orders(self, one: Site, other: Site) -> bool:
        """Return whether a step asks which of two sites has the greater value."""
        return any(self.links(one, a) and self.links(other, b) for a, b in self._ordered)

    def _collects(self, handler: ir.Handler) -> bool:
        nodes = walk_reachable(self._program, self._program.functions[handler.function])
        for node in nodes:
            if not isinstance(node, ir.Assign):
                continue
            read = {part.name for part in ir.walk(*node.values) if isinstance(part, ir.ReadField)}
            for target in node.targets:
                if isinstance(target.type, ir.SetT | ir.MapT) and target.name in read and _has_identity(target.type):
                    return True
        return False

    def _record(self, function: str, node: ir.Node) -> None:
        match node:
            case ir.Assign(targets=targets, values=values):
                for target, value in zip(targets, itertools.cycle(values)):
                    site = target.name if isinstance(target, ir.ToField) else (function, target.name)
                    self._linked.union(site, *_sources(function, value))
            case ir.For(target=pattern, iterable=items) | ir.Generator(target=pattern, iterable=items):
                bound = ((function, part.name) for part in ir.walk(pattern) if isinstance(part, ir.Pattern))
                self._linked.union(*bound, *_sources(function, items))
            case ir.MakeRecord(type=ir.RecordT(cls=cls, names=names), items=values):
                for name, value in zip(names, values, strict=True):
                    self._linked.union((cls, name), *_sources(function, value))
            case ir.Call(functions=callees, arguments=values):
                for callee in callees:
                    for parameter, value in zip(self._program.functions[callee].parameters, values, strict=True):
                        self._linked.union((callee, parameter.name), *_sources(function, value))
            case ir.Return(value=ir.Expr() as value) if not isinstance(value.type, ir.Bool):
                self._linked.union((function, "return"), *_sources(function, value))
            case ir.Equal():
                self._linked.union(*_sources(function, node))
            case ir.Order() | ir.ExtremeOf():
                self._ordered += itertools.permutations(_sources(function, node), 2)


def _has_identity(type_: ir.Type) -> bool:
    return any(isinstance(part, ir.RefT) for part in types_in(type_))


def _sources(function: str, node: ir.Node) -> Iterator[Site]:
    """Yield the sites from which an expression is computed."""
    match node:
        case ir.ReadField(name=name):
            yield name
        case ir.Local(name=name):
            yield function, name
        case ir.RecordItem(value=ir.Expr(type=ir.RecordT(cls=cls, is_message=True)), name=name):
            yield cls, name
        case ir.Call(functions=callees):
            yield from ((callee, "return") for callee in callees)
        case _:
            for child in ir.children(node):
                yield from _sources(function, child)
