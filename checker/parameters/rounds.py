"""Find the bound on a protocol's round number, and the numbers that a counter may have to pass.

In Raft, steps compare terms with each other, and so they do with positions in the log. Only `terms` bounds the rounds.
A default check raises that bound first, so an error wastes work and never makes a claim false.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Iterator

from ...models.language.domains import Bound
from ...models.language.memo import once_per_check
from ..ir.callgraph import reachable_functions
from ..ir.expressions import (
    Arithmetic,
    ArithmeticOp,
    Equal,
    Expr,
    Length,
    Literal,
    MakeMap,
    MakeRecord,
    MapUpdate,
    Order,
    SeqItem,
    Slice,
)
from ..ir.frozen import Node
from ..ir.program import Program
from ..ir.statements import Assign
from ..ir.type_bounds import (
    names_in_bounds,
    own_nodes,
    walk_types,
)
from ..ir.types import Int, MapT, RecordT, Type
from ..ir.value_flow import Value, ValueFlow, flow_of
from ..ir.walk import children, walk
from .subjects import length_bounds


def round_bound(program: Program, candidates: Collection[str]) -> str | None:
    """Return the candidate that bounds the protocol's round number, such as a term, ballot, epoch or view.

    It is the counter whose values the steps most often put in order, since that is how they tell old leaders from new.
    Positions in a log are put in order too, and are left out. A bound on rounds may still limit a list, such as one
    with an item for each term. If it even indexes a list, it may be a position after all, so any other goes first.
    """
    flow = flow_of(program)
    lengths = length_bounds(program)
    positions = _position_bounds(program, flow)

    def list_counters(term: Value) -> set[str]:
        bounds = _bounds_of_number(flow, term)
        return names_in_bounds(bounds - positions) | (names_in_bounds(bounds) - lengths)

    uses = Counter[str]()
    indices = set[Bound]()
    for function in reachable_functions(program, *program.steps):
        for node in walk(function):
            if isinstance(node, Order):
                sides = Value(function.name, node.left), Value(function.name, node.right)
                terms = (term for side in sides for term in _list_terms(side))
                compared = Counter(name for term in terms for name in list_counters(term))
                uses.update(name for name, number in compared.items() if number > 1)
            elif isinstance(node, SeqItem):
                indices.update(
                    *(_bounds_of_number(flow, term) for term in _list_terms(Value(function.name, node.index)))
                )
    doubtful = lengths & names_in_bounds(indices - positions)
    counters = [name for name in candidates if uses[name]]
    return max(counters, key=lambda name: (name not in doubtful, uses[name]), default=None)


@once_per_check
def compared_literals(program: Program) -> frozenset[int]:
    """Return the numbers that steps compare with, divide by or cut a sequence at. A counter may have to pass them."""
    found = set[int]()
    for node in own_nodes(reachable_functions(program, *program.steps)):
        is_division = isinstance(node, Arithmetic) and node.op in (ArithmeticOp.DIVIDE, ArithmeticOp.REMAINDER)
        if is_division or isinstance(node, Equal | Order | Slice):
            values = (child.value for child in children(node) if isinstance(child, Literal))
            found.update(abs(value) for value in values if type(value) is int)
    return frozenset(found)


def _position_bounds(program: Program, flow: ValueFlow) -> set[Bound]:
    """Return the bounds of the numbers that steps compute from a length, compare with one, or cut a sequence at."""

    def is_length(value: Value) -> bool:
        return any(isinstance(origin.expr, Length) for origin in flow.origins(_list_terms(value)))

    bounds = set[Bound]()
    for function in reachable_functions(program, *program.steps):
        for node in walk(function):
            numbers: list[Expr] = []
            match node:
                case Order(left=left, right=right) | Equal(left=left, right=right):
                    if is_length(Value(function.name, left)) or is_length(Value(function.name, right)):
                        numbers = [left, right]
                case Slice(lo=lo, hi=hi):
                    numbers = [end for end in (lo, hi) if end is not None]
            for term in (term for number in numbers for term in _list_terms(Value(function.name, number))):
                bounds |= _bounds_of_number(flow, term)
            for type_, value in _list_stored(node):
                if isinstance(type_, Int) and is_length(Value(function.name, value)):
                    bounds |= _ends_in(type_)
    return bounds


def _list_stored(node: Node) -> Iterable[tuple[Type, Expr]]:
    """Return the values that a node puts in a field, a record or a map, each with the declared type of its place."""
    match node:
        case Assign(targets=targets, values=values):
            return zip((target.type for target in targets), values, strict=True)
        case MakeRecord(type=RecordT(items=types), items=values):
            return zip(types, values, strict=True)
        case MapUpdate(value=Expr(type=MapT(value=type_)), entries=MakeMap(values=values)):
            return ((type_, value) for value in values)
    return ()


def _list_terms(value: Value) -> Iterator[Value]:
    """Yield the terms of a sum, so that `a - b >= 1` counts as `a > b` does."""
    function, expr = value
    if isinstance(expr, Arithmetic) and expr.op in (ArithmeticOp.ADD, ArithmeticOp.SUBTRACT):
        yield from _list_terms(Value(function, expr.left))
        yield from _list_terms(Value(function, expr.right))
    else:
        yield value


def _bounds_of_number(flow: ValueFlow, value: Value) -> set[Bound]:
    """Return the bounds in the type of a value or, since a helper may take a plain `int`, in those of its origins."""
    if bounds := _ends_in(value.expr.type):
        return bounds
    return {bound for origin in flow.origins([value]) for bound in _ends_in(origin.expr.type)}


def _ends_in(type_: Type) -> set[Bound]:
    """Return the upper ends of the ranges in a type that depend on a parameter."""
    ends = (part.hi for part in walk_types([type_]) if isinstance(part, Int))
    return {end for end in ends if end is not None and names_in_bounds([end])}
