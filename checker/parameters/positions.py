"""Find the constants that meet the position of a process in its cluster.

With `tail: int = 2` and `rank(self.id) == self.tail`, a fourth node would come after the last one. In
`self.clock[rank(self.id)] < self.limit`, the position only selects a number, and the constant suits any size.

A meeting too many keeps a cluster at its size, and the result prints why. One too few can cause a false alarm.

Recovery goals are not translated, so a position in one is not seen.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator
from itertools import combinations
from typing import NamedTuple

from .. import ir
from ..ir.quorums import processes_in
from ..ir.value_flow import Value
from .sources import Path, Sources


class _Inputs(NamedTuple):
    """The clusters whose positions a number is computed from, and the constants."""

    clusters: set[str]
    constants: set[str]


class Positions:
    """The positions in a program: ranks, and the indices of `enumerate`. `enumerated` names a collection's clusters."""

    def __init__(
        self, program: ir.Program, sources: Sources, constants: Collection[str], enumerated: Callable[[Value], set[str]]
    ) -> None:
        self._program, self._sources, self._constants, self._enumerated = program, sources, constants, enumerated
        self._exist = any(
            isinstance(node, ir.Rank | ir.Enumerate | ir.Zip) for node in ir.walk(*program.functions.values())
        )

    def meetings(self, function: str, node: ir.Node) -> Iterator[tuple[set[str], set[str]]]:
        """Yield the clusters whose positions a node compares or combines with constants, and those constants."""
        if not self._exist:
            return
        for operands, path in _list_operands(node):
            sides = [self._inputs(function, operand, path) for operand in operands]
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

    def _inputs(self, owner: str, value: ir.Expr, selected: Path) -> _Inputs:
        found = _Inputs(set(), set())
        for (function, expr), path in self._sources.find(owner, [value], selected):
            match expr:
                case ir.Rank(ref=process):
                    found.clusters.update(processes_in(self._program, process.type))
                case ir.Enumerate(value=items) if path[:1] != (1,):
                    found.clusters.update(self._enumerated(Value(function, items)))
                case ir.Parameter(name=name) if name in self._constants:
                    found.constants.add(name)
        return found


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
