"""Detect guards that are always false because of an earlier assignment in the same function."""

from __future__ import annotations

import operator
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from types import MappingProxyType

from ....models.language import ModelError
from ... import ir
from ...ir.callgraph import direct_callees
from ..errors import make_error
from .effects import find_effects

ReachingAssignments = dict[str, ir.Assign]
"""The assignment to each field that reaches the current statement."""


def check_guards(program: ir.Program) -> Iterator[ModelError]:
    """Report guards that an earlier assignment makes false in every state."""
    for function in program.functions.values():
        if any(isinstance(node, ir.Require) for node in ir.walk(*function.body)):
            yield from _GuardAnalysis(program, frozenset(_assigned_names(function.body))).block(function.body, {})


def _assigned_names(body: tuple[ir.Stmt, ...]) -> Iterator[str]:
    for node in ir.walk(*body):
        if isinstance(node, ir.ToLocal | ir.ToField | ir.Pattern):
            yield node.name


@dataclass(frozen=True)
class _GuardAnalysis:
    """A forward analysis of one function. `assigned` holds every name that the function assigns."""

    program: ir.Program
    assigned: frozenset[str]

    def block(self, body: tuple[ir.Stmt, ...], changed: ReachingAssignments) -> Iterator[ModelError]:
        """Yield the errors in a block, and update `changed` to the state after it."""
        for statement in body:
            if changed and self._calls_mutator(statement):
                changed.clear()
            match statement:
                case ir.Assign(targets=targets):
                    fields = [target for target in targets if isinstance(target, ir.ToField)]
                    changed |= {field.name: statement for field in fields}
                    _forget(changed, {field.name for field in fields if field.process is not None})
                case ir.Require(condition=condition):
                    yield from self._guard(condition, changed)
                case ir.If(then=then, other=other):
                    yield from self._branches((then, other), changed)
                case ir.For(body=inner):
                    _forget(changed, set(_assigned_names(inner)))
                    yield from self.block(inner, dict(changed))

    def _calls_mutator(self, statement: ir.Stmt) -> bool:
        """Return whether a statement, including a guard, calls a helper that assigns a field."""
        return any(isinstance(effect, ir.ToField) for effect in find_effects(self.program, *direct_callees(statement)))

    def _branches(
        self, branches: tuple[tuple[ir.Stmt, ...], ...], changed: ReachingAssignments
    ) -> Iterator[ModelError]:
        for branch in branches:
            yield from self.block(branch, dict(changed))
        _forget(changed, {name for branch in branches for name in _assigned_names(branch)})

    def _guard(self, condition: ir.Expr, changed: ReachingAssignments) -> Iterator[ModelError]:
        if _PartialEvaluator(self.assigned, changed).truth(condition) is not False:
            return
        for node in ir.walk(condition):
            if isinstance(node, ir.ReadField) and node.name in changed:
                line = str(changed[node.name].place.line)
                yield make_error("guard-after-change", condition.place, field=f"self.{node.name}", line=line)
                return


def _forget(changed: ReachingAssignments, names: set[str]) -> None:
    for name in names & changed.keys():
        del changed[name]


_ORDERS: Mapping[ir.OrderOp, Callable[[int, int], bool]] = MappingProxyType(
    {
        ir.OrderOp.LESS: operator.lt,
        ir.OrderOp.LESS_EQUAL: operator.le,
        ir.OrderOp.GREATER: operator.gt,
        ir.OrderOp.GREATER_EQUAL: operator.ge,
    }
)


@dataclass(frozen=True)
class _PartialEvaluator:
    """A partial evaluator for expressions, given the reaching assignments."""

    assigned: frozenset[str]
    changed: ReachingAssignments

    def truth(self, e: ir.Expr) -> bool | None:
        """Return the value of a condition, or None if it depends on the state."""
        match e:
            case ir.Not(value=value):
                known = self.truth(value)
                return None if known is None else not known
            case ir.Logic(op=op, items=items):
                decisive = op is ir.LogicOp.OR
                known_items = [self.truth(item) for item in items]
                if decisive in known_items:
                    return decisive
                return None if None in known_items else not decisive
            case ir.Equal(left=left, right=right):
                return self._equal(self._substitute(left), self._substitute(right))
            case ir.Order(op=op, left=left, right=right):
                sides = self._substitute(left), self._substitute(right)
                numbers = [s.value for s in sides if isinstance(s, ir.Literal) and isinstance(s.value, int)]
                return _ORDERS[op](*numbers) if len(numbers) == 2 else None
            case ir.Contains(item=item, collection=collection):
                if self._contains(self._substitute(collection), self._substitute(item)):
                    return True
                return None
        substituted = self._substitute(e)
        if isinstance(substituted, ir.Literal) and isinstance(substituted.value, bool):
            return substituted.value
        return None

    def _substitute(self, e: ir.Expr) -> ir.Expr:
        """Replace a field by its assigned expression. Reads inside that expression are not substituted."""
        while isinstance(e, ir.Widen | ir.Unwrap):
            e = e.value
        if isinstance(e, ir.ReadField) and isinstance(e.owner, ir.Self) and e.name in self.changed:
            assignment = self.changed[e.name]
            targets = [target.name for target in assignment.targets]
            return _PartialEvaluator(self.assigned, {})._substitute(assignment.values[targets.index(e.name)])
        return e

    def _equal(self, one: ir.Expr, other: ir.Expr) -> bool | None:
        if isinstance(one, ir.Literal) and isinstance(other, ir.Literal):
            return bool(one.value == other.value)
        if _is_none(one) or _is_none(other):
            operand = other if _is_none(one) else one
            return None if isinstance(operand.type, ir.OptionalT | ir.NoneT) else False
        return True if self._same(one, other) else None

    def _contains(self, collection: ir.Expr, item: ir.Expr) -> bool:
        """Return whether the collection contains the item by construction."""
        match collection:
            case ir.SetOperation(op=ir.SetOp.UNION, left=left, right=right) | ir.Concat(left=left, right=right):
                return self._contains(left, item) or self._contains(right, item)
            case ir.MakeSet(items=items) | ir.MakeSeq(items=items) | ir.MakeTuple(items=items):
                return any(self._same(known, item) for known in items)
            case ir.Widen(value=value):
                return self._contains(value, item)
        return False

    def _same(self, one: ir.Expr, other: ir.Expr) -> bool:
        """Return whether two expressions are identical and constant within the function. Calls are never constant."""
        nodes = list(ir.walk(one))
        names = {n.name for n in nodes if isinstance(n, ir.Local | ir.ReadField)}
        is_fixed = not names & self.assigned and not any(isinstance(n, ir.Call) for n in nodes)
        return is_fixed and _shape(one) == _shape(other)


def _is_none(e: ir.Expr) -> bool:
    return isinstance(e, ir.Literal) and e.value is None


def _shape(value: object) -> object:
    """Return the structure of an expression without locations and types."""
    if isinstance(value, ir.Node):
        return type(value), [_shape(part) for name, part in vars(value).items() if name not in ("place", "type")]
    return [_shape(part) for part in value] if isinstance(value, tuple) else value
