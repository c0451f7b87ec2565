"""Find the constants that meet the position of a process in its cluster.

With `tail: int = 2` and `rank(self.id) == self.tail`, a fourth node would come after the last one. In
`self.clock[rank(self.id)] < self.limit`, the position only selects a number, and the constant suits any size.

A meeting too many keeps a cluster at its size, and the result prints why. One too few can cause a false alarm.

Recovery goals are not translated, so a position in one is not seen.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Iterator
from itertools import combinations
from typing import NamedTuple

from .. import ir
from ..ir.quorums import processes_in
from ..ir.value_flow import Value, ValueFlow
from ..semantics.traversal import BreadthFirst

Path = tuple[int, ...]
"""The indices that select a number from nested tuples. The term in a ballot `(term, rank)` is no position."""

MAX_NESTING = 3
"""The longest path. Two variables of one name could otherwise form a cycle that makes it grow forever."""


class _Part(NamedTuple):
    """The numbers at a `path` in a value or, if that is a collection, in its items."""

    value: Value
    path: Path = ()


class _Inputs(NamedTuple):
    """The clusters whose positions a number is computed from, and the constants."""

    clusters: set[str]
    constants: set[str]


class Positions:
    """The positions in a program: ranks, and the indices of `enumerate`. `enumerated` names a collection's clusters."""

    def __init__(
        self, program: ir.Program, flow: ValueFlow, constants: Collection[str], enumerated: Callable[[Value], set[str]]
    ) -> None:
        self._program, self._flow, self._constants, self._enumerated = program, flow, constants, enumerated
        self._exist = any(
            isinstance(node, ir.Rank | ir.Enumerate | ir.Zip) for node in ir.walk(*program.functions.values())
        )
        self._loops: dict[tuple[str, str], list[_Part]] = defaultdict(list)
        """The collections from which each variable is taken, by its function and its name."""
        for name, function in program.functions.items():
            for loop in ir.walk(*function.body):
                if isinstance(loop, ir.For | ir.Generator):
                    for variable, path in _list_variables(loop.target):
                        self._loops[name, variable].append(_Part(Value(name, loop.iterable), path))

    def meetings(self, function: str, node: ir.Node) -> Iterator[tuple[set[str], set[str]]]:
        """Yield the clusters whose positions a node compares or combines with constants, and those constants."""
        if not self._exist:
            return
        for operands, path in _list_operands(node):
            sides = [self._inputs(_Part(Value(function, operand), path)) for operand in operands]
            if isinstance(node, ir.Zip):
                sides = [
                    _Inputs(side.clusters | self._enumerated(Value(function, operand)), side.constants)
                    for side, operand in zip(sides, operands, strict=True)
                ]
            for left, right in combinations(sides, 2):
                # Two values of one kind, such as proposals that are a rank or a default, relate nothing.
                if left == right:
                    continue
                for position, constant in (left, right), (right, left):
                    if position.clusters and constant.constants:
                        yield position.clusters, constant.constants

    def _inputs(self, number: _Part) -> _Inputs:
        found = _Inputs(set(), set())
        for (function, expr), path in BreadthFirst([number], self._sources):
            match expr:
                case ir.Rank(ref=process):
                    found.clusters.update(processes_in(self._program, process.type))
                case ir.Enumerate(value=items) if path[:1] != (1,):
                    found.clusters.update(self._enumerated(Value(function, items)))
                case ir.Parameter(name=name) if name in self._constants:
                    found.constants.add(name)
        return found

    def _sources(self, part: _Part) -> list[_Part]:
        """Return what the numbers of a part are computed from. An index, a key or a condition only selects them."""
        value, path = part
        function, expr = value

        def within(*operands: ir.Expr | None, path: Path = path) -> list[_Part]:
            return [_Part(Value(function, operand), path[:MAX_NESTING]) for operand in operands if operand is not None]

        match expr:
            case ir.Expr(type=ir.Bool() | ir.RefT() | ir.ProcessT()) | ir.Rank():
                return []
            case ir.Local(name=name):
                taken = (_Part(items, (*own, *path)[:MAX_NESTING]) for items, own in self._loops[function, name])
                return [*taken, *(_Part(source, path) for source in self._flow.copied_from(value))]
            case ir.TupleItem(value=whole, index=index):
                return within(whole, path=(index, *path))
            case ir.MakeTuple(items=items) | ir.Zip(items=items) if path:
                return within(*items[path[0] : path[0] + 1], path=path[1:])
            case ir.Enumerate(value=collection, start=start) if path:
                return within(collection if path[0] else start, path=path[1:])
            case ir.MapPairs(value=collection) if path:
                return within(collection, path=path[1:]) if path[0] else []
            case ir.SeqItem(value=collection) | ir.MapItem(value=collection) | ir.Slice(value=collection):
                return within(collection)
            case ir.Repeat(value=collection):
                return within(collection)
            case ir.MakeMap(values=items):
                return within(*items)
            case ir.SeqOf(body=item) | ir.SetOf(body=item) | ir.Sum(body=item) | ir.MapOf(value=item):
                return within(item)
            case ir.ExtremeOf(body=item, default=default) | ir.OnlyOf(body=item, default=default):
                return within(item, default)
        return [_Part(operand, path) for operand in self._flow.operands(value)]


def _list_operands(node: ir.Node) -> Iterator[tuple[tuple[ir.Expr, ...], Path]]:
    """Yield the expressions whose numbers a node relates to each other, with the path of those numbers."""
    match node:
        case (
            ir.Equal(left=left, right=right) | ir.Order(left=left, right=right) | ir.Arithmetic(left=left, right=right)
        ):
            yield from (((left, right), path) for path in _list_numbers(left.type))
        case ir.Contains(item=item, collection=collection) if not isinstance(collection.type, ir.MapT):
            yield from (((item, collection), path) for path in _list_numbers(item.type))
        case ir.Range(lo=start, hi=end, step=step):
            yield (start, end, step), ()
        case ir.ExtremeOf(type=ir.Int(), generators=[ir.Generator(iterable=ir.MakeSeq(items=items))]):
            yield items, ()
        case ir.Zip(items=items) if any(isinstance(item, ir.Range) for item in items):
            yield items, ()


def _list_numbers(type_: ir.Type) -> Iterator[Path]:
    match type_:
        case ir.Int():
            yield ()
        case ir.OptionalT(item=item) | ir.SetT(item=item):
            yield from _list_numbers(item)
        case ir.TupleT(items=items):
            for index, item in enumerate(items):
                yield from ((index, *path) for path in _list_numbers(item))


def _list_variables(pattern: ir.Pattern) -> Iterator[tuple[str, Path]]:
    if pattern.name:
        yield pattern.name, ()
    for index, item in enumerate(pattern.items):
        yield from ((name, (index, *path)) for name, path in _list_variables(item))
