"""The facts that tests and loops establish for the code after them.

    if peer in self.next and self.log:    # both tests hold in the branch

A missing fact only makes an operation count as one that may fail. A false one could hide a failure.
"""

from __future__ import annotations

from collections.abc import Iterator

from ... import ir
from ..expressions.evaluation import free_variables
from .loops import pattern_names
from .updates import strip

Facts = tuple[tuple[ir.Expr, bool], ...]
"""The tests on the way to a point, with their outcomes."""


def find_implied(test: ir.Expr, outcome: bool) -> Iterator[tuple[ir.Expr, bool]]:
    """Yield the tests, with their outcomes, that the outcome of a compound test implies."""
    match test:
        case ir.Not(value=value):
            yield from find_implied(value, not outcome)
        case ir.Logic(op=op, items=items) if (op is ir.LogicOp.AND) == outcome:
            yield from (fact for item in items for fact in find_implied(item, outcome))
        case _:
            yield test, outcome


def find_membership(loop: ir.For | ir.Generator) -> Facts:
    """Return the facts that a loop's variable is an item of its iterable, and a key of the dicts that it comes from."""
    place, source, target = loop.place, loop.iterable, loop.target
    if not free_variables(source).isdisjoint(pattern_names(target)):
        return ()
    member = ir.Contains(place, ir.Bool(), ir.Local(place, target.type, target.name), source)
    facts: list[tuple[ir.Expr, bool]] = [(member, True)]
    first = target.items[0] if target.items else target
    key = ir.Local(place, first.type, first.name)
    for table in _key_sources(source, bool(target.items)):
        assert isinstance(table.type, ir.MapT)
        stored = ir.MapItem(place, table.type.value, table, key)
        facts.append((ir.Contains(place, ir.Bool(), key, table), True))
        if isinstance(table.type, ir.DictT):
            facts.append((ir.Equal(place, ir.Bool(), stored, ir.Literal(place, stored.type, None)), False))
    return tuple(facts)


def _key_sources(source: ir.Expr, are_pairs: bool) -> Iterator[ir.Expr]:
    """Yield the dicts that have every item of a collection, or the first of every pair, as a key."""
    match source := strip(source):
        case ir.SetOperation(op=ir.SetOp.INTERSECTION, left=left, right=right):
            yield from (*_key_sources(left, are_pairs), *_key_sources(right, are_pairs))
        case ir.SetOperation(op=ir.SetOp.DIFFERENCE, left=inner) | ir.ToSet(value=inner) | ir.ToSeq(value=inner):
            yield from _key_sources(inner, are_pairs)
        case ir.SetOf(body=body, generators=[clause]) | ir.SeqOf(body=body, generators=[clause]):
            if are_pairs:
                body = body.items[0] if isinstance(body, ir.MakeTuple) and body.items else source
            first = clause.target.items[0] if clause.target.items else clause.target
            if not (isinstance(body, ir.Local) and body.name == first.name):
                return
            if isinstance(clause.iterable, ir.MapPairs) and clause.conditions and first.name == "key$":
                yield clause.iterable.value  # a view of a dict
            else:
                yield from _key_sources(clause.iterable, bool(clause.target.items))


def drop_dependent(facts: Facts, names: frozenset[str], drops_calls: bool) -> Facts:
    """Return the facts that read none of these locals or fields. With `drops_calls`, a call may read any."""

    def depends(node: ir.Node) -> bool:
        return (isinstance(node, ir.Local | ir.ReadField) and node.name in names) or (
            drops_calls and isinstance(node, ir.Call)
        )

    return tuple(fact for fact in facts if not any(map(depends, ir.walk(fact[0])))) if names else facts
