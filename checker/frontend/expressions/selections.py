"""Build the tuples of `itertools.combinations` and `itertools.permutations`.

A combination lists its items in the order of their collection, which a set lacks and which breaks the symmetry of a
cluster. Code that treats the items of each tuple alike cannot observe that order, and gets the permutations instead.
The first permutation of any items is their combination, so such code also stops and fails at the same items.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Sequence

from ... import ir
from .. import build
from ..checks.interchange import is_symmetric
from ..iteration_order.loops import assigned_locals, pattern_names
from ..scope import LocalScope

_POSITION = "position{}$"


def combinations(place: ir.Place, source: ir.Expr, size: int) -> ir.Expr:
    """Return `combinations(source, size)`."""
    clauses, positions, items = _clauses(place, _numbered(source), size, _POSITION)
    for number, pair in enumerate(itertools.pairwise(positions), 1):
        is_later = ir.Order(build.fresh(place), ir.Bool(), ir.OrderOp.LESS, *pair)
        clauses[number] = clauses[number].replaced(conditions=(is_later,))
    return _tuples(place, items, clauses)


def permutations(place: ir.Place, source: ir.Expr, size: int) -> ir.Expr:
    """Return `permutations(source, size)`."""
    if _has_distinct_items(source):
        generators = [build.each_item(place, source, f"chosen{number}$") for number in range(size)]
        clauses, items = [clause for clause, _ in generators], [item for _, (item,) in generators]
        keys = list(map(_identity, items))
    else:
        clauses, keys, items = _clauses(place, _keyed(source) or _numbered(source), size, "identity{}$")
    for number, key in enumerate(keys):
        same = (ir.Equal(build.fresh(place), ir.Bool(), earlier, key) for earlier in keys[:number])
        clauses[number] = clauses[number].replaced(conditions=tuple(ir.Not(e.place, ir.Bool(), e) for e in same))
    return _tuples(place, items, clauses)


def _clauses(
    place: ir.Place, pairs: ir.Expr, size: int, key: str
) -> tuple[list[ir.Generator], list[ir.Expr], list[ir.Expr]]:
    """Return nested clauses over pairs of a key and an item, with the keys and the items."""
    clauses = [build.each_item(place, pairs, key.format(number), f"chosen{number}$") for number in range(size)]
    return [clause for clause, _ in clauses], [names[0] for _, names in clauses], [names[1] for _, names in clauses]


def _tuples(place: ir.Place, items: Sequence[ir.Expr], clauses: Sequence[ir.Generator]) -> ir.Expr:
    body = build.make_tuple(place, *items)
    return ir.SeqOf(place, ir.SeqT(body.type), body, tuple(clauses))


def _numbered(source: ir.Expr) -> ir.Expr:
    place, item = build.fresh(source.place), ir.item_of(source.type) or ir.Never()
    return ir.Enumerate(place, ir.SeqT(ir.TupleT((ir.Int(), item))), source, build.integer(place, 0))


def _has_distinct_items(source: ir.Expr) -> bool:
    return isinstance(source.type, ir.SetT | ir.MapT) or isinstance(source, ir.Processes | ir.Domain)


def _identity(item: ir.Expr) -> ir.Expr:
    if not isinstance(item.type, ir.ProcessT):
        return item
    return ir.Identity(item.place, ir.plain(ir.RefT(item.type.classes[0])), item)


def _keyed(source: ir.Expr) -> ir.Expr | None:
    """Pair each item with the member of a set or cluster, or the key of a map, that it comes from."""
    place = build.fresh(source.place)
    match source:
        case ir.MapValues(value=value):
            return ir.MapPairs(place, ir.BagT(ir.TupleT(ir.parts(value.type))), value)
        case ir.MapPairs():
            clause, (key, value) = build.each_item(place, source, "key$", "item$")
            body = build.make_tuple(place, key, value)
        case ir.SeqOf(body=body, generators=[clause]):
            is_map = isinstance(clause.iterable, ir.MapPairs) and bool(clause.target.items)
            variable = clause.target.items[0] if is_map else clause.target
            if not variable.name or not (is_map or _has_distinct_items(clause.iterable)):
                return None
            if list(pattern_names(clause.target)).count(variable.name) > 1:
                return None
            key = _identity(ir.Local(place, variable.type, variable.name))
        case _:
            return None
    pair = build.make_tuple(place, key, body)
    return ir.SeqOf(build.fresh(place), ir.SeqT(pair.type), pair, (clause,))


def _in_any_order[Clause: (ir.Generator, ir.For)](
    scope: LocalScope, clause: Clause, uses: Sequence[ir.Node]
) -> tuple[Clause, int]:
    """Replace combinations by permutations if `uses` treats their items alike. Also return the repetitions of each."""
    match clause.iterable:
        case ir.SeqOf(generators=[ir.Generator(target=target, iterable=ir.Enumerate(value=source)), *rest]) if (
            _POSITION.format(0) in pattern_names(target)
        ):
            size, has_keys = len(rest) + 1, _has_distinct_items(source) or _keyed(source)
            if has_keys and is_symmetric(scope.compiler.functions, clause.target, size, uses):
                tuples = permutations(clause.iterable.place, source, size)
                return clause.replaced(iterable=tuples), math.factorial(size)
    return clause, 1


def free_clauses(
    scope: LocalScope, body: ir.Expr, clauses: tuple[ir.Generator, ...]
) -> tuple[tuple[ir.Generator, ...], int]:
    """Free a comprehension from the order within its combinations, and return how often it then yields each item."""
    remaining = [
        _in_any_order(
            scope, clause, (ir.Logic(clause.place, ir.Bool(), ir.LogicOp.AND, clause.conditions), *later, body)
        )
        for clause, later in ((numbered, clauses[number + 1 :]) for number, numbered in enumerate(clauses))
    ]
    return tuple(clause for clause, _ in remaining), math.prod(times for _, times in remaining)


def free_loop(scope: LocalScope, loop: ir.For) -> ir.For:
    """Free a loop from the order within its combinations, unless repeating an iteration would be visible."""
    if not isinstance(loop.iterable, ir.SeqOf) or scope.has_effects(*loop.body):
        return loop
    outlives = not assigned_locals(ir.walk(loop)).isdisjoint(scope.locals)
    return loop if outlives else _in_any_order(scope, loop, loop.body)[0]
