"""Follow a number to the expressions that it is computed from, and a length to the collections that decide it.

In `self.clock[rank(self.id)] + 1`, the sources are `1` and all that steps store in `clock`. The rank is none: an index,
a key or a condition only selects a number. The order of statements is ignored, so there may be too many sources.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from .. import ir
from ..ir.value_flow import Value, flow_of
from ..semantics.traversal import BreadthFirst

Path = tuple[int, ...]
"""The indices that select a number from nested tuples. The term in a ballot `(term, rank)` is no position."""

MAX_NESTING = 3
"""The longest path. Two variables of one name could otherwise form a cycle that makes it grow forever."""


_KEEPS_LENGTH = ir.Enumerate, ir.MapPairs, ir.MapValues, ir.Reversed, ir.Sorted, ir.ToSeq, ir.Widen


class Part(NamedTuple):
    """The numbers at a `path` in a value or, if that is a collection, in its items."""

    value: Value
    path: Path = ()


class Sources:
    """The sources of the numbers in a program, also through helpers, fields and messages."""

    def __init__(self, program: ir.Program) -> None:
        self._flow = flow_of(program)
        self._loops: dict[tuple[str, str], list[Part]] = defaultdict(list)
        """The collections from which each variable is taken, by its function and its name."""
        for name, function in program.functions.items():
            for loop in ir.walk(*function.body):
                if isinstance(loop, ir.For | ir.Generator):
                    for variable, path in _list_variables(loop.target):
                        self._loops[name, variable].append(Part(Value(name, loop.iterable), path))

    def find(self, function: str, numbers: Iterable[ir.Expr], path: Path = ()) -> Iterable[Part]:
        """Return these numbers, or those at a path in these values, and all that they are computed from."""
        return BreadthFirst([Part(Value(function, number), path) for number in numbers], self._list_direct)

    def _list_direct(self, part: Part) -> list[Part]:
        """Return the parts from which the numbers of a part are computed directly."""
        value, path = part
        function, expr = value

        def within(*operands: ir.Expr | None, path: Path = path) -> list[Part]:
            return [Part(Value(function, operand), path[:MAX_NESTING]) for operand in operands if operand is not None]

        match expr:
            case ir.Expr(type=ir.Bool() | ir.RefT() | ir.ProcessT()) | ir.Rank():
                return []
            case ir.Local(name=name):
                taken = (Part(items, (*own, *path)[:MAX_NESTING]) for items, own in self._loops[function, name])
                return [*taken, *(Part(source, path) for source in self._flow.copied_from(value))]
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
        return [Part(operand, path) for operand in self._flow.operands(value)]


def list_same_items(collection: ir.Expr) -> list[ir.Expr]:
    """Return the operands whose lengths add up to that of a collection, if it only rearranges or joins their items."""
    if isinstance(collection, _KEEPS_LENGTH):
        return [collection.value]
    if isinstance(collection, ir.Concat):
        return [collection.left, collection.right]
    return []


def _list_variables(pattern: ir.Pattern) -> Iterator[tuple[str, Path]]:
    if pattern.name:
        yield pattern.name, ()
    for index, item in enumerate(pattern.items):
        yield from ((name, (index, *path)) for name, path in _list_variables(item))
