"""Run a step on terms in which only logic, sums and comparisons of numbers have a meaning.

Every other operation is an uninterpreted function of its operands, so nothing is enumerated, and an equality holds at
all bounds and sizes. That proves most refactorings at once, also where a bag of messages is too large to encode.

Whether an operation fails is one more such function of its operands. It is safe to take one for partial that is not.
"""

from __future__ import annotations

import operator
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import Any

import z3

from .... import ir
from ....frontend.expressions.evaluation import may_fail
from ....ir.callgraph import NETWORK_READS, walk_reachable
from ....ir.variables import variable_key
from .transplant import Undecided

Term = Any

ENABLED, ALARM, NETWORK = "$enabled", "$alarm", "$network"
"""The state keys for a step's enabling condition, its assertion failure condition, and the messages that it sends."""

_RETURNED, _BROKEN, _CONTINUED, _RESULT = "$returned", "$broken", "$continued", "$result"

_VALUE = z3.DeclareSort("value")
_NO_EXITS = dict.fromkeys((_RETURNED, _BROKEN, _CONTINUED), z3.BoolVal(False))
_SELF = z3.Const("self", _VALUE)
_ARITHMETIC = {ir.ArithmeticOp.ADD: operator.add, ir.ArithmeticOp.SUBTRACT: operator.sub}


class Symbols:
    """The uninterpreted functions, which both versions share."""

    def __init__(self) -> None:
        self._numbers: dict[object, int] = {}

    def apply(self, key: object, sort: z3.SortRef, *operands: Term) -> Term:
        """Apply the function that a key stands for."""
        name = f"operation {self._numbers.setdefault(key, len(self._numbers))}"
        return z3.Function(name, *(operand.sort() for operand in operands), sort)(*operands)


def sort_of(type_: ir.Type) -> z3.SortRef:
    """Return the sort of the terms of a type."""
    if isinstance(type_, ir.Bool):
        return z3.BoolSort()
    return z3.IntSort() if isinstance(type_, ir.Int) else _VALUE


@dataclass
class _Frame:
    """One call, which happens if `entry` holds. `path` has the tests within it."""

    owner: Term
    returns: ir.Type
    entry: Term
    locals: dict[str, Term]
    path: Term = field(default_factory=lambda: z3.BoolVal(True))
    assigned: dict[str, None] = field(default_factory=dict)

    @property
    def is_active(self) -> Term:
        return z3.And(self.path, *(z3.Not(self.locals[key]) for key in (_RETURNED, _BROKEN, _CONTINUED)))


class UninterpretedRun:
    """One version of a step. `state` has its fields and the three other effects, and `assigned` those it may change.

    `fails` is the condition that it raises an error or fails an assertion, whatever its guards say. Its methods raise
    `Undecided` for code that it does not cover.
    """

    def __init__(self, program: ir.Program, symbols: Symbols, fields: Sequence[ir.Field]) -> None:
        self._program, self._symbols, self._depth = program, symbols, 0
        self.state = {each.name: z3.Const(f"field {each.name}", sort_of(each.type)) for each in fields}
        self.state |= {ENABLED: z3.BoolVal(True), ALARM: z3.BoolVal(False), NETWORK: z3.Const("network", _VALUE)}
        self.assigned: dict[str, None] = {}
        self.fails: Term = z3.BoolVal(False)

    def run(self, function: ir.Function, arguments: Sequence[Term]) -> None:
        """Run a method of the step's owner."""
        self._inline(function, _SELF, arguments, z3.BoolVal(True))

    def evaluate(self, function: ir.Function, arguments: Sequence[Term]) -> Term:
        """Return the result of a function that assigns no field."""
        return self._inline(function, z3.Const("owner", _VALUE), arguments, z3.BoolVal(True))

    def _inline(self, function: ir.Function, owner: Term, arguments: Sequence[Term], entry: Term) -> Term:
        keys = [variable_key(parameter.name, parameter.type) for parameter in function.parameters]
        given = dict(zip(keys, arguments, strict=True))
        given |= _NO_EXITS
        given[_RESULT] = self._symbols.apply("no result", sort_of(function.returns))
        frame = _Frame(owner, function.returns, entry, given)
        self._block(frame, function.body)
        return frame.locals[_RESULT]

    def _set_local(self, f: _Frame, key: str, value: Term, is_active: Term) -> None:
        f.locals[key] = z3.If(is_active, value, f.locals[key]) if key in f.locals else value
        f.assigned[key] = None

    def _set(self, f: _Frame, key: str, value: Term, is_active: Term) -> None:
        self.state[key] = z3.If(z3.And(f.entry, is_active), value, self.state[key])
        self.assigned[key] = None

    def _fail_if(self, f: _Frame, condition: Term) -> None:
        self.fails = z3.Or(self.fails, z3.And(f.entry, f.is_active, condition))

    def _can_fail(self, node: ir.Node) -> bool:
        return any(map(_is_partial, walk_reachable(self._program, node)))

    @contextmanager
    def _under(self, f: _Frame, test: Term) -> Iterator[None]:
        outer, f.path = f.path, z3.And(f.path, test)
        yield
        f.path = outer

    def _block(self, f: _Frame, body: Sequence[ir.Stmt]) -> None:
        for statement in body:
            self._execute(f, statement, f.is_active)

    def _execute(self, f: _Frame, statement: ir.Stmt, is_active: Term) -> None:
        match statement:
            case ir.Assign(targets=targets, values=values):
                terms = [self._as(f, value, target.type) for target, value in zip(targets, values, strict=True)]
                for target, term in zip(targets, terms, strict=True):
                    if isinstance(target, ir.ToLocal):
                        self._set_local(f, variable_key(target.name, target.type), term, is_active)
                    else:
                        self._set(f, target.name, term, is_active)
            case ir.Require(condition=condition):
                holds = self._value(f, condition)
                self._set(f, ENABLED, z3.And(self.state[ENABLED], holds), is_active)
            case ir.Assert(condition=condition):
                fails = z3.Not(self._value(f, condition))
                self._fail_if(f, fails)
                self._set(f, ALARM, z3.Or(self.state[ALARM], z3.And(self.state[ENABLED], fails)), is_active)
            case ir.Send() | ir.Broadcast() | ir.Disconnect():
                operands = [self._value(f, operand) for operand in _list_operands(statement)]
                sent = self._symbols.apply(_describe(statement), _VALUE, self.state[NETWORK], *operands)
                self._set(f, NETWORK, sent, is_active)
            case ir.Perform(call=call):
                self._value(f, call)
            case ir.If(test=test, then=then, other=other):
                holds = self._value(f, test)
                for condition, block in ((holds, then), (z3.Not(holds), other)):
                    with self._under(f, condition):
                        self._block(f, block)
            case ir.For():
                self._loop(f, statement, is_active)
            case ir.Return(value=value):
                if value is not None:
                    self._set_local(f, _RESULT, self._as(f, value, f.returns), is_active)
                self._set_local(f, _RETURNED, z3.BoolVal(True), is_active)
            case ir.Break() | ir.Continue():
                exit_ = _BROKEN if isinstance(statement, ir.Break) else _CONTINUED
                self._set_local(f, exit_, z3.BoolVal(True), is_active)
            case _:
                raise Undecided("it has a sync point")

    def _loop(self, f: _Frame, loop: ir.For, is_active: Term) -> None:
        """Take each result of a loop as a function of the items, of its body, and of all that the body carries on."""
        items, state, assigned, depth = self._value(f, loop.iterable), self.state, self.assigned, self._depth
        outer, failed_before = f.locals | _NO_EXITS, self.fails

        def iterate(fields: Sequence[str], names: Sequence[str]) -> tuple[_Frame, list[Term]]:
            inner = _Frame(f.owner, f.returns, z3.BoolVal(True), dict(outer))
            self.state, self.assigned, self._depth = dict(state), {}, depth
            self.fails = z3.BoolVal(False)
            self.state |= {key: self._make_variable(state[key].sort()) for key in fields}
            inner.locals |= {key: self._make_variable(outer[key].sort()) for key in names}
            variables = [*(self.state[key] for key in fields), *(inner.locals[key] for key in names)]
            variables.append(item := self._make_variable(sort_of(loop.target.type)))
            for key, term in self._unpack(loop.target, item):  # it may be a variable that is read after the loop
                self._set_local(inner, key, term, inner.is_active)
            self._block(inner, loop.body)
            return inner, variables

        trial, _ = iterate((), ())
        fields, names = list(self.assigned), [key for key in trial.assigned if key in outer and key != _CONTINUED]
        inner, variables = iterate(fields, names)
        results = [*(self.state[key] for key in fields), *(inner.locals[key] for key in names)]
        starts = [*(state[key] for key in fields), *(outer[key] for key in names)]
        operands = [items, *starts, *(z3.Lambda(variables, result) for result in results)]
        failure, self.fails = z3.Lambda(variables, self.fails), failed_before
        self.state, self.assigned, self._depth = state, assigned, depth
        if any(map(self._can_fail, loop.body)):
            kind = "loop fails", ir.plain(loop.iterable.type), loop.is_exhaustive
            self._fail_if(f, self._symbols.apply(kind, z3.BoolSort(), *operands, failure))
        for position, (key, start) in enumerate(zip([*fields, *names], starts, strict=True)):
            term = self._symbols.apply(("loop", ir.plain(loop.iterable.type), position), start.sort(), *operands)
            if position < len(fields):
                self._set(f, key, term, is_active)
            elif key != _BROKEN:
                self._set_local(f, key, term, is_active)

    def _make_variable(self, sort: z3.SortRef) -> Term:
        """Return a bound variable. It is named by its depth, so that equal code gives equal terms."""
        self._depth += 1
        return z3.Const(f"variable {self._depth}", sort)

    def _unpack(self, pattern: ir.Pattern, term: Term) -> Iterator[tuple[str, Term]]:
        """Yield each variable of a pattern with its value."""
        if pattern.name:
            yield variable_key(pattern.name, pattern.type), term
        for position, item in enumerate(pattern.items):
            part = self._symbols.apply(("item", ir.plain(pattern.type), position), sort_of(item.type), term)
            yield from self._unpack(item, part)

    def _bind_item(self, f: _Frame, target: ir.Pattern) -> Term:
        variable = self._make_variable(sort_of(target.type))
        f.locals.update(self._unpack(target, variable))
        return variable

    def _as(self, f: _Frame, expr: ir.Expr, type_: ir.Type) -> Term:
        """Evaluate an expression, and convert it to a wider type."""
        term, types = self._value(f, expr), (ir.plain(expr.type), ir.plain(type_))
        return term if types[0] == types[1] else self._symbols.apply(("widen", types), sort_of(type_), term)

    def _value(self, f: _Frame, expr: ir.Expr) -> Term:
        match expr:
            case ir.Literal(type=ir.Bool(), value=value):
                return z3.BoolVal(value)
            case ir.Literal(type=ir.Int(), value=value):
                return z3.IntVal(value)
            case ir.Local(name=name) if (key := variable_key(name, expr.type)) in f.locals:
                return f.locals[key]
            case ir.Local():
                raise Undecided("it reads a local of a loop after that")
            case ir.Self():
                return f.owner
            case ir.ReadField(owner=owner, name=name):
                term = self._value(f, owner)
                if term.eq(_SELF):
                    return self.state[name]
                own = [self.state[name]] if name in self.state else []  # the owner may be `self` all the same
                return self._symbols.apply(("field", name), sort_of(expr.type), term, *own)
            case ir.Widen(value=value):
                return self._as(f, value, expr.type)
            case ir.Not(value=value):
                return z3.Not(self._value(f, value))
            case ir.Logic():
                return self._logic(f, expr.op is ir.LogicOp.AND, expr.items)
            case ir.Conditional(test=test, then=then, other=other):
                holds = self._value(f, test)
                with self._under(f, holds):
                    first = self._as(f, then, expr.type)
                with self._under(f, z3.Not(holds)):
                    return z3.If(holds, first, self._as(f, other, expr.type))
            case ir.Call():
                return self._call(f, expr)
            case ir.Order():
                return self._order(f, expr)
            case ir.Equal(left=left, right=right) if ir.plain(left.type) == ir.plain(right.type):
                return self._value(f, left) == self._value(f, right)
            case ir.Arithmetic(op=op, left=ir.Expr(type=ir.Int()), right=ir.Expr(type=ir.Int())) if op in _ARITHMETIC:
                return _ARITHMETIC[op](self._value(f, expr.left), self._value(f, expr.right))
            case ir.Quantified(quantifier=ir.Quantifier.ANY, body=body):
                dual = expr.replaced(quantifier=ir.Quantifier.ALL, body=ir.Not(body.place, ir.Bool(), body))
                return z3.Not(self._value(f, dual))
        if isinstance(expr, ir.HeardWhere) or hasattr(expr, "generators"):
            operands, failures = self._list_functions(f, expr)
        else:
            operands, failures = [self._value(f, operand) for operand in _list_operands(expr)], []
        if isinstance(expr, NETWORK_READS):
            operands.append(self.state[NETWORK])
        if failures or _is_partial(expr):
            self._fail_if(f, self._symbols.apply(("fails", _describe(expr)), z3.BoolSort(), *operands, *failures))
        return self._symbols.apply(_describe(expr), sort_of(expr.type), *operands)

    def _logic(self, f: _Frame, is_and: bool, items: Sequence[ir.Expr]) -> Term:
        first = self._value(f, items[0])
        if len(items) == 1:
            return first
        with self._under(f, first if is_and else z3.Not(first)):
            rest = self._logic(f, is_and, items[1:])
        return z3.And(first, rest) if is_and else z3.Or(first, rest)

    def _order(self, f: _Frame, order: ir.Order) -> Term:
        sides = [(self._value(f, side), ir.plain(side.type)) for side in (order.left, order.right)]
        if order.op in (ir.OrderOp.GREATER, ir.OrderOp.GREATER_EQUAL):
            sides.reverse()
        (low, low_type), (high, high_type) = sides
        is_strict = order.op in (ir.OrderOp.LESS, ir.OrderOp.GREATER)
        if low_type == high_type == ir.Int():
            return low < high if is_strict else low <= high
        return self._symbols.apply(("order", is_strict, low_type, high_type), z3.BoolSort(), low, high)

    def _call(self, f: _Frame, call: ir.Call) -> Term:
        if len(call.functions) > 1:
            raise Undecided("it calls a method of several classes")
        callee = self._program.functions[call.functions[0]]
        owner = _SELF if call.owner is None else self._value(f, call.owner)
        arguments = [self._as(f, each, own.type) for each, own in zip(call.arguments, callee.parameters, strict=True)]
        return self._inline(callee, owner, arguments, z3.And(f.entry, f.is_active))

    def _list_functions(self, f: _Frame, expr: Any) -> tuple[list[Term], list[Term]]:
        """Return the operands of an expression that binds variables, each as a function of those in its scope.

        If it can fail, the second list has the condition that each operand does.
        """
        assigned, depth, failed_before = self.assigned, self._depth, self.fails
        self.assigned, self.fails = {}, z3.BoolVal(False)
        inner = _Frame(f.owner, f.returns, z3.BoolVal(True), f.locals | _NO_EXITS)
        variables, operands, failures = list[Term](), list[Term](), list[Term]()

        def add(term: Term) -> None:
            operands.append(z3.Lambda(variables, term) if variables else term)
            failures.append(z3.Lambda(variables, self.fails) if variables else self.fails)
            self.fails = z3.BoolVal(False)

        free = [part for part in (getattr(expr, name, None) for name in ("owner", "default")) if part is not None]
        for part in free:
            add(self._value(inner, part))
        for generator in getattr(expr, "generators", ()):
            add(self._value(inner, generator.iterable))
            variables.append(self._bind_item(inner, generator.target))
            add(self._logic(inner, True, generator.conditions) if generator.conditions else z3.BoolVal(True))
        if isinstance(expr, ir.HeardWhere):
            variables.append(self._bind_item(inner, expr.target))
        for part in _list_operands(expr):
            if not any(part is other for other in free):
                add(self._value(inner, part))
        if self.assigned:
            raise Undecided("a comprehension has effects")
        self.assigned, self._depth, self.fails = assigned, depth, failed_before
        return operands, failures if self._can_fail(expr) else []


def _is_partial(node: ir.Node) -> bool:
    return may_fail([node]) or isinstance(node, ir.Recast | ir.Nth | ir.MapUpdate)


def _list_operands(node: ir.Node) -> list[ir.Expr]:
    return [child for child in ir.children(node) if isinstance(child, ir.Expr)]


def _describe(part: Any) -> object:
    """Return all that decides an operation apart from the values of its operands."""

    def describe_operand(operand: Any) -> object:
        if isinstance(operand, ir.Expr | ir.Pattern):
            return ir.plain(operand.type)
        if isinstance(operand, ir.Generator):
            return describe_operand(operand.iterable), describe_operand(operand.target)
        return tuple(map(describe_operand, operand)) if type(operand) is tuple else (type(operand), operand)

    operands = [vars(part)[name] for name in part.__match_args__ if name not in ("place", "type")]
    # The values of a domain, and the members of a class, depend on the whole type.
    has_values = isinstance(part, ir.Domain | ir.Every | ir.Members | ir.Sent | ir.UnderWay | ir.MakeRecord)
    type_ = getattr(part, "type", None)
    return type(part), type_ if has_values or type_ is None else ir.plain(type_), describe_operand(tuple(operands))
