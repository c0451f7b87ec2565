"""Monotonicity analysis: the direction in which a value changes when messages are added to the network.

The analysis is bottom-up over the model's functions. Message sets grow but their elements are immutable, so a
comprehension variable is treated as constant.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from enum import Flag
from functools import reduce
from operator import or_
from types import MappingProxyType
from typing import Any, NamedTuple

from ...models.language.memo import once_per_check
from .. import ir
from ..ir.callgraph import direct_callees

NETWORK_READS = (ir.UnderWay, ir.Sent)
"""The expressions that read the network."""


class Monotonicity(Flag):
    """The direction of change of a value. Booleans are ordered false to true, numbers by size and sets by inclusion.

    Values of other types are `SAME` or `ANY`. The `|` operator joins two directions.
    """

    SAME = 0
    UP = 1
    DOWN = 2
    ANY = 3

    def invert(self) -> Monotonicity:
        """Return the opposite direction."""
        return {Monotonicity.UP: Monotonicity.DOWN, Monotonicity.DOWN: Monotonicity.UP}.get(self, self)


def network_readers(program: ir.Program) -> frozenset[str]:
    """Return the functions that may read the network, directly or through calls."""
    return _network_readers(program.functions)


@once_per_check
def _network_readers(by_name: Mapping[str, ir.Function]) -> frozenset[str]:
    functions = by_name.items()
    readers = {name for name, f in functions if any(isinstance(node, NETWORK_READS) for node in ir.walk(*f.body))}
    calls = {name: frozenset(direct_callees(*f.body)) for name, f in functions} if readers else {}
    while more := {name for name, callees in calls.items() if name not in readers and callees & readers}:
        readers |= more
    return frozenset(readers)


class MonotonicityScope(NamedTuple):
    """The analysis environment: the functions that read the network and the monotonicity of each local variable."""

    program: ir.Program
    asking: frozenset[str]
    locals: Mapping[str, Monotonicity] = MappingProxyType({})

    def result(self, function: str, *arguments: Monotonicity) -> Monotonicity:
        """Return the monotonicity of a pure function's result. Omitted arguments are constant."""
        if function not in self.asking and not any(arguments):
            return Monotonicity.SAME
        entered = self.program.functions[function]
        names = (parameter.name for parameter in entered.parameters)
        return self._replace(locals=dict(zip(names, arguments, strict=False)))._returned(entered.body)

    def _returned(self, body: Sequence[ir.Stmt]) -> Monotonicity:
        """Analyse a sequence of assignments followed by a return. Any other body gives `ANY`."""
        match body:
            case [ir.Return(value=ir.Expr() as value)]:
                return self.trend(value)
            case [ir.Assign(targets=targets, values=values), *rest]:
                known = {target.name: self.trend(value) for target, value in zip(targets, values, strict=True)}
                return self._replace(locals={**self.locals, **known})._returned(rest)
        return Monotonicity.ANY

    def trend(self, *exprs: ir.Expr) -> Monotonicity:
        """Return the join of the expressions' monotonicities."""
        return reduce(
            or_, (_RULES.get(type(e), _any)(self, e) for e in exprs if self._may_change(e)), Monotonicity.SAME
        )

    def inside(self, *exprs: ir.Expr) -> Monotonicity:
        """Return the monotonicity of a value that depends on these expressions in an unknown way."""
        return Monotonicity.ANY if self.trend(*exprs) else Monotonicity.SAME

    def _may_change(self, e: ir.Expr) -> bool:
        """Return whether any subexpression may depend on the network."""
        return any(
            isinstance(node, NETWORK_READS)
            or (isinstance(node, ir.Local) and bool(self.locals.get(node.name)))
            or (isinstance(node, ir.Call) and not self.asking.isdisjoint(node.functions))
            for node in ir.walk(e)
        )

    def iterated_set(self, generators: Sequence[ir.Generator]) -> Monotonicity:
        """Return the monotonicity of the set that the generators iterate over. Their variables are constant."""
        return self.trend(*(part for each in generators for part in (each.iterable, *each.conditions)))


# Transfer functions. An expression without an entry in _RULES gives ANY.


def _any(scope: MonotonicityScope, e: ir.Expr) -> Monotonicity:
    return Monotonicity.ANY


def _call(scope: MonotonicityScope, e: ir.Call) -> Monotonicity:
    arguments = [scope.trend(argument) for argument in e.arguments]
    results = [scope.result(function, *arguments) for function in e.functions]
    return reduce(or_, results, scope.inside(e.owner) if e.owner else Monotonicity.SAME)


def _conditional(scope: MonotonicityScope, e: ir.Conditional) -> Monotonicity:
    return scope.inside(e.test) | scope.trend(e.then, e.other)


def _equal(scope: MonotonicityScope, e: ir.Equal) -> Monotonicity:
    match e:
        case ir.Equal(left=ir.Length(value=value), right=ir.Literal(value=0)):
            return scope.trend(value).invert()
    return Monotonicity.ANY


def _order(scope: MonotonicityScope, e: ir.Order) -> Monotonicity:
    rises = e.op in (ir.OrderOp.GREATER, ir.OrderOp.GREATER_EQUAL)
    less, more = (e.right, e.left) if rises else (e.left, e.right)
    return scope.trend(less).invert() | scope.trend(more)


def _set_operation(scope: MonotonicityScope, e: ir.SetOperation) -> Monotonicity:
    match e.op:
        case ir.SetOp.UNION | ir.SetOp.INTERSECTION:
            return scope.trend(e.left, e.right)
        case ir.SetOp.DIFFERENCE:
            return scope.trend(e.left) | scope.trend(e.right).invert()
    return Monotonicity.ANY


def _quantified(scope: MonotonicityScope, e: ir.Quantified) -> Monotonicity:
    items = scope.iterated_set(e.generators)
    return scope.trend(e.body) | (items if e.quantifier is ir.Quantifier.ANY else items.invert())


def _set_of(scope: MonotonicityScope, e: ir.SetOf) -> Monotonicity:
    return scope.iterated_set(e.generators) | scope.inside(e.body)


_RULES: Mapping[type[ir.Expr], Callable[[MonotonicityScope, Any], Monotonicity]] = MappingProxyType(
    {
        ir.UnderWay: lambda scope, e: Monotonicity.UP,
        ir.Sent: lambda scope, e: Monotonicity.UP,
        ir.Local: lambda scope, e: scope.locals[e.name],
        ir.Call: _call,
        ir.Not: lambda scope, e: scope.trend(e.value).invert(),
        ir.Logic: lambda scope, e: scope.trend(*e.items),
        ir.Conditional: _conditional,
        ir.Equal: _equal,
        ir.Order: _order,
        ir.Majority: lambda scope, e: scope.inside(e.owner) | scope.trend(e.members),
        ir.Length: lambda scope, e: scope.trend(e.value),
        ir.Contains: lambda scope, e: scope.inside(e.item) | scope.trend(e.collection),
        ir.SetOperation: _set_operation,
        ir.Quantified: _quantified,
        ir.SetOf: _set_of,
    }
)
