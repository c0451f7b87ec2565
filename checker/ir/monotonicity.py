"""Monotonicity analysis: the direction in which a value changes when messages are added to the network.

    len(heard(self, Vote(1))) >= 2    # UP: more messages can only make it true
    not heard(self, Veto())           # DOWN
    len(heard(self, Vote(1))) == 2    # ANY

An abstract interpreter compares two runs of a function, the second with more messages. Message sets grow but their
elements are immutable, so a variable that ranges over one is treated as constant.

A search lets a state stand for those with fewer messages, and lets a guard hear every message. Both rest on this
result. `ANY` is always safe: it refuses a guard, or turns the reduction off. A direction that is too narrow hides
states. So an operation without a rule of its own gives `ANY` as soon as an operand changes.
"""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import reduce
from operator import or_
from typing import NamedTuple

from .. import ir
from .blocks import Results, always_returns, assigned_names, find_jumps, list_returns, up_to_continue
from .signs import Signs, arguments_of, assigned_values, bound_by
from .trends import ANY, CONSTANT, DOWN, SAME, UP, Monotonicity, Trend, join


class Context(NamedTuple):
    """The position of some code. `control` is the change of whether it runs.

    A value is `decisive` if the step is disabled, or the property violated, whenever it is false.
    """

    control: Trend = CONSTANT
    decisive: bool = False

    def under(self, condition: Trend) -> Context:
        """Return the context of code that runs only if a condition is true."""
        return Context(self.control | condition, self.decisive)

    def operand(self) -> Context:
        """Return the context of a value that is only an input."""
        return Context(self.control)


Locals = dict[str, Trend]


@dataclass
class _Frame:
    """A call. `returned` is the change of whether it has returned so far, and `breaks` has the exits of a loop."""

    function: ir.Function
    context: Context
    result: Trend = CONSTANT
    returned: Trend = CONSTANT
    breaks: list[tuple[Locals, Trend]] = field(default_factory=list)


class _Position(NamedTuple):
    """The tests around a statement in its function and in its loop, and the `return` statements after its block."""

    path: Trend = CONSTANT
    in_loop: Trend = CONSTANT
    later: Results = ()

    def under(self, condition: Trend, later: Results) -> _Position:
        return _Position(self.path | condition, self.in_loop | condition, later)


_ORDERED = (ir.Bool, ir.Int, ir.SetT, ir.SeqT, ir.BagT)


class TrendAnalysis:
    """The analysis of one step or property. A subclass says which expressions grow, and may inspect every node."""

    def __init__(self, program: ir.Program, signs: Signs) -> None:
        self.program = program
        self.signs = signs
        self._results: dict[tuple[str, tuple[Trend, ...], Context], Trend] = {}

    def source(self, expr: ir.Expr) -> Trend:
        """Return the change of an expression that reads messages, given the same operands. Others are constant."""
        raise NotImplementedError

    def inspect(self, function: ir.Function, node: ir.Node, operands: Sequence[Trend], control: Trend) -> None:
        """Observe an operation or a simple statement. The operand of a comprehension is the set of its iterations."""

    def may_stop_at(self, decisive: Trend) -> bool:
        """Return whether the code that a false decisive value skips can be analysed as if it always ran."""
        return decisive.rises()

    def result(self, name: str, arguments: Sequence[Trend] = (), context: Context = Context()) -> Trend:  # noqa: B008 (immutable)
        """Return the change of a function's result. Omitted arguments are constant."""
        key = name, tuple(arguments), context
        if key not in self._results:
            frame = _Frame(self.program.functions[name], context)
            variables = dict(zip((parameter.name for parameter in frame.function.parameters), arguments, strict=False))
            self._block(frame, frame.function.body, variables, _Position())
            self._results[key] = frame.result
        return self._results[key]

    # Statements

    def _block(self, frame: _Frame, body: Sequence[ir.Stmt], variables: Locals, at: _Position) -> Locals | None:
        """Return the variables at the end of a block, or None if it always returns."""
        after: Locals | None = dict(variables)
        for number, stmt in enumerate(body):
            if after is None or isinstance(stmt, ir.Continue):
                break
            rest = tuple(body[number + 1 :])
            if isinstance(stmt, ir.If) and find_jumps([stmt], ir.Continue):
                # With the rest of the iteration in both branches, `continue` merely ends one of them.
                whole = stmt.replaced(then=up_to_continue(*stmt.then, *rest), other=up_to_continue(*stmt.other, *rest))
                return self._statement(frame, whole, after, at)
            later = list_returns(rest) + (() if always_returns(rest) else at.later)
            after = self._statement(frame, stmt, after, at._replace(later=later))
        return after

    def _statement(self, frame: _Frame, stmt: ir.Stmt, variables: Locals, at: _Position) -> Locals | None:
        context = frame.context.under(at.path | frame.returned.times(DOWN))
        is_decisive = isinstance(stmt, ir.Require) or (isinstance(stmt, ir.Return) and context.decisive)
        scope = _Scope(self, frame.function, variables, Context(context.control, is_decisive))
        operands = [scope.trend(child) for child in ir.children(stmt) if isinstance(child, ir.Expr)]
        self.inspect(frame.function, stmt, operands, context.control)
        match stmt:
            case ir.Assign(targets=targets):
                pairs = zip(targets, operands, strict=True)
                return variables | {target.name: trend for target, trend in pairs if isinstance(target, ir.ToLocal)}
            case ir.If():
                return self._if(frame, stmt, replace(operands[0], cause=stmt.test), variables, at)
            case ir.For():
                return self._for(frame, stmt, replace(operands[0], cause=stmt.iterable), variables, at)
            case ir.Return(value=value):
                frame.result |= join(operands)
                disables = context.decisive and _is_literal(value, False) and self.may_stop_at(at.path.times(DOWN))
                frame.returned |= CONSTANT if disables else at.path
                return None
            case ir.Break():  # also analysed as if it did not jump, which `_for` relies on
                frame.breaks.append((variables, at.in_loop))
        return variables

    def _if(self, frame: _Frame, stmt: ir.If, test: Trend, variables: Locals, at: _Position) -> Locals | None:
        sides = (stmt.then, test), (stmt.other, test.times(DOWN))
        before, ends, returned = frame.returned, [], CONSTANT
        for branch, taken in sides:
            frame.returned = before
            ends.append(self._block(frame, branch, variables, at.under(taken, at.later)))
            returned |= frame.returned
        frame.returned = returned
        if test:
            frame.result |= test.times(
                self._compare_results(frame.function, stmt.then, stmt.other, at.later), stmt.test
            )
        if ends[0] is None or ends[1] is None:
            return ends[1] if ends[0] is None else ends[0]
        merged = _merge(ends[0], ends[1])
        if test:
            for branch, taken in sides:
                for name in assigned_names(branch):
                    moved = taken.times(self._growth(frame.function, name, branch), stmt.test)
                    merged[name] = merged.get(name, CONSTANT) | variables.get(name, CONSTANT) | moved
        return merged

    def _for(self, frame: _Frame, loop: ir.For, source: Trend, variables: Locals, at: _Position) -> Locals:
        count = extra = source.outline()
        outer, later, final = frame.breaks, list_returns(loop.body) + at.later, _final_at_breaks(loop.body)
        known = None
        while known != (variables, count, frame.returned):
            known, frame.breaks = (variables, count, frame.returned), []
            start = variables | dict.fromkeys(bound_by(loop.target), source.item())
            end = self._block(frame, loop.body, start, _Position(at.path | count, count, later))
            variables = _merge(variables, start, end or {}, *(at_break for at_break, _ in frame.breaks))
            # If the messages decide where the loop stops, either run may have more iterations.
            count |= join(path for _, path in frame.breaks).times(ANY)
            if count:
                for name in assigned_names([loop]):
                    moved = (extra if name in final else count).times(self._growth(frame.function, name, [loop]))
                    variables[name] = variables.get(name, CONSTANT) | moved
        frame.breaks = outer
        if count:
            frame.result |= count.times(self._compare_results(frame.function, loop.body, None, later), loop.iterable)
        return variables

    def _compare_results(
        self, function: ir.Function, taken: Sequence[ir.Stmt], other: Sequence[ir.Stmt] | None, later: Results
    ) -> Monotonicity:
        """Return how the result moves if a run takes one block in place of another, and at least one returns."""
        ours, theirs = list_returns(taken), list_returns(other or ())
        if isinstance(function.returns, ir.NoneT) or not (ours or theirs):
            return SAME
        if not isinstance(function.returns, _ORDERED):
            return ANY
        pairs = [(ours, theirs + (() if other and always_returns(other) else later))]
        if not always_returns(taken):
            pairs.append((later, theirs))
        values = ([[statement.value for statement in side if statement.value] for side in pair] for pair in pairs)
        return reduce(or_, (self.compare(function, *pair) for pair in values))

    def compare(self, function: ir.Function, new: Sequence[ir.Expr], old: Sequence[ir.Expr]) -> Monotonicity:
        """Return the direction from any of the old values to any of the new ones."""
        if not new or not old:
            return SAME
        lows, highs = zip(*(self._interval(function, value, old) for value in new), strict=True)
        old_lows, old_highs = zip(*(self._interval(function, value, new) for value in old), strict=True)
        return (UP if max(highs) > min(old_lows) else SAME) | (DOWN if min(lows) < max(old_highs) else SAME)

    def _interval(self, function: ir.Function, value: ir.Expr, others: Sequence[ir.Expr]) -> tuple[float, float]:
        """Return the limits of a number or of the size of a collection. A sign matters only next to a constant."""
        match _unwidened(value):
            case ir.Literal(value=int(number)) if isinstance(value.type, ir.Bool | ir.Int):
                return number, number
            case ir.MakeSet(items=[]) | ir.MakeSeq(items=[]) | ir.Literal(value=frozenset() | ()) if _is_empty(value):
                return 0, 0
        if isinstance(value.type, ir.Int):
            matters = any(isinstance(other, ir.Literal) for other in others)
            return (0 if matters and self.signs.is_natural(function, value) else -math.inf), math.inf
        if isinstance(value.type, ir.Bool):
            return 0, 1
        lowest = 0 if isinstance(value.type, _ORDERED) else -1
        return lowest, math.inf

    def _growth(self, function: ir.Function, name: str, body: Sequence[ir.Stmt]) -> Monotonicity:
        """Return the direction in which running a block moves a variable."""
        nodes = list(ir.walk(*body))
        if any(isinstance(node, ir.For) and name in bound_by(node.target) for node in nodes):
            return ANY
        values = (value for node in nodes for value in assigned_values(node, ir.ToLocal, name))
        return reduce(or_, (self._update(function, name, value) for value in values), SAME)

    def _update(self, function: ir.Function, name: str, value: ir.Expr) -> Monotonicity:
        """Return the direction from a variable to a value that is assigned to it."""

        def either(direction: Monotonicity, *operands: ir.Expr) -> Monotonicity:
            keeps = any(self._update(function, name, operand) in direction for operand in operands)
            return direction if keeps else ANY

        match value := _unwidened(value):
            case ir.Local() if value.name == name:
                return SAME
            case ir.Literal(value=bool(flag)):
                return UP if flag else DOWN
            case ir.Logic(op=op, items=items):
                return either(UP if op is ir.LogicOp.OR else DOWN, *items)
            case ir.SetOperation(op=ir.SetOp.UNION, left=left, right=right) | ir.Concat(left=left, right=right):
                return either(UP, left, right)
            case ir.SetOperation(op=ir.SetOp.INTERSECTION, left=left, right=right):
                return either(DOWN, left, right)
            case ir.SetOperation(op=ir.SetOp.DIFFERENCE, left=left):
                return either(DOWN, left)
            case ir.ExtremeOf(type=ir.Int(), key=None, extreme=extreme):
                return either(UP if extreme is ir.Extreme.GREATEST else DOWN, *arguments_of(value))
            case ir.Arithmetic(op=ir.ArithmeticOp.ADD | ir.ArithmeticOp.SUBTRACT as op, left=left, right=right):
                direction = UP if op is ir.ArithmeticOp.ADD else DOWN
                for old, amount in [(left, right), (right, left)][: 2 if direction is UP else 1]:
                    if either(direction, old) is direction and self.signs.is_natural(function, amount):
                        return direction
        return ANY


class _Scope(NamedTuple):
    """The analysis of the expressions at one point of a function."""

    analysis: TrendAnalysis
    function: ir.Function
    variables: Mapping[str, Trend]
    context: Context

    def trend(self, expr: ir.Expr) -> Trend:
        """Return the change of an expression."""
        trend = self._trend(expr)
        if trend.direction and not isinstance(expr.type, _ORDERED):
            return trend.outline().times(ANY, expr)
        return trend

    def _operand(self, expr: ir.Expr) -> Trend:
        return self._replace(context=self.context.operand()).trend(expr)

    def _under(self, condition: Trend) -> _Scope:
        return self._replace(context=self.context.under(condition))

    def _trend(self, expr: ir.Expr) -> Trend:
        match expr:
            case ir.Local(name=name):
                return self.variables.get(name, CONSTANT)
            case ir.Logic():
                return self._logic(expr)
            case ir.Conditional(test=test, then=then, other=other):
                taken = replace(self._operand(test), cause=test)
                value = self._under(taken).trend(then) | self._under(taken.times(DOWN)).trend(other)
                if not taken:
                    return value
                return value | taken.times(self.analysis.compare(self.function, [then], [other]), expr)
            case ir.Quantified():
                return self._quantified(expr)
            case ir.Sum() | ir.ExtremeOf() | ir.OnlyOf() | ir.SetOf() | ir.SeqOf() | ir.MapOf():
                return self._comprehension(expr)
            case ir.HeardWhere(target=target, condition=condition):
                own = self.analysis.source(expr)
                inner = self._replace(variables={**self.variables, target.name: CONSTANT})
                operands = [self._operand(expr.owner), inner._under(replace(own, direction=ANY))._operand(condition)]
            case _:
                operands = [self._operand(child) for child in ir.children(expr) if isinstance(child, ir.Expr)]
        self.analysis.inspect(self.function, expr, operands, self.context.control)
        if isinstance(expr, ir.Call):
            receiver, arguments = operands[: expr.owner is not None], operands[expr.owner is not None :]
            results = (self.analysis.result(name, arguments, self.context) for name in expr.functions)
            return join(results) | join(receiver).times(ANY, expr)
        changed = self._operation(expr, operands) if any(operands) else Trend(clusters=join(operands).clusters)
        return changed | self.analysis.source(expr)

    def _operation(self, expr: ir.Expr, operands: Sequence[Trend]) -> Trend:
        """Return the change of an operation of which some operand changes."""
        first, last, effects = operands[0], operands[-1], [ANY] * len(operands)
        match expr:
            case ir.Widen(value=ir.Expr(type=ir.TupleT() | ir.SeqT() | ir.SetT() | ir.Int() | ir.Bool() | ir.MapT())):
                return first
            case ir.ToSeq() | ir.Reversed() | ir.MapValues() | ir.Concat():
                return join(operands)
            case ir.MakeSeq() | ir.MakeTuple():
                return join(operand.as_item() for operand in operands)
            case ir.TupleItem() | ir.SeqItem() | ir.MapItem() if not first.direction and not any(operands[1:]):
                return first.item()
            case ir.Length():
                return first.outline()
            case ir.SetOperation(op=ir.SetOp.INTERSECTION) if not (first and last):
                return replace(first | last, clusters=frozenset())
            case ir.ToSet() | ir.Sorted() | ir.SetOperation(op=ir.SetOp.UNION | ir.SetOp.INTERSECTION):
                effects = [UP] * len(operands)
            case ir.Not():
                effects = [DOWN]
            case ir.Majority() | ir.Contains():
                effects = [ANY, UP]
            case ir.SetOperation(op=ir.SetOp.DIFFERENCE) | ir.Arithmetic(op=ir.ArithmeticOp.SUBTRACT):
                effects = [UP, DOWN]
            case ir.Arithmetic(op=ir.ArithmeticOp.ADD):
                effects = [UP, UP]
            case ir.Arithmetic(op=ir.ArithmeticOp.MULTIPLY, left=left, right=right):
                effects = [self._scaling(right) if first else SAME, self._scaling(left) if last else SAME]
            case ir.Arithmetic(op=ir.ArithmeticOp.DIVIDE, right=right):
                effects = [self._scaling(right), ANY]
            case ir.Order(op=op, left=ir.Expr(type=ir.Bool() | ir.Int() | ir.SetT())):
                effects = [UP, DOWN] if op in (ir.OrderOp.GREATER, ir.OrderOp.GREATER_EQUAL) else [DOWN, UP]
            case ir.Equal(left=left, right=right) if _is_least(right, left) or _is_least(left, right):
                effects = [DOWN, DOWN]
            case ir.Equal(right=ir.Literal(value=bool(wanted), type=ir.Bool())):
                effects = [UP if wanted else DOWN, ANY]
        return join(operand.times(effect, expr) for operand, effect in zip(operands, effects, strict=True))

    def _scaling(self, factor: ir.Expr) -> Monotonicity:
        return UP if self.analysis.signs.is_natural(self.function, factor) else ANY

    def _logic(self, expr: ir.Logic) -> Trend:
        is_and = expr.op is ir.LogicOp.AND
        match expr.items:
            case [ir.Quantified() as every, ir.Quantified() as wanted] if is_and and evaluates_all(every, wanted):
                self.trend(every)
                return self._replace(analysis=_Unobserved(self.analysis))._operand(wanted)
        value, scope = CONSTANT, self
        for item in expr.items:
            trend = scope.trend(item) if is_and or item is expr.items[-1] else scope._operand(item)
            value |= trend
            if not (is_and and self.context.decisive and self.analysis.may_stop_at(trend)):
                scope = scope._under(replace(trend, cause=item).times(UP if is_and else DOWN))
        return CONSTANT if not is_and and _is_literal(expr.items[-1], True) else value

    def _iterations(self, generators: Sequence[ir.Generator]) -> tuple[_Scope, Trend]:
        """Return the scope of a comprehension's body, and the change of the set of its iterations."""
        scope, count = self, CONSTANT
        for clause in generators:
            source = scope._operand(clause.iterable)
            count |= source.outline()
            variables = {**scope.variables, **dict.fromkeys(bound_by(clause.target), source.item())}
            scope = scope._replace(variables=variables)._under(count)
            for condition in clause.conditions:
                count |= scope._operand(condition)
                scope = scope._under(count)
        return scope, replace(count, clusters=frozenset())

    def _quantified(self, expr: ir.Quantified) -> Trend:
        is_all = expr.quantifier is ir.Quantifier.ALL
        outer = self if is_all else self._replace(context=self.context.operand())
        scope, count = outer._iterations(expr.generators)
        value = scope.trend(expr.body) | count.times(DOWN if is_all else UP, expr)
        if value and not (outer.context.decisive and self.analysis.may_stop_at(value)):
            # The messages decide at which item it stops. Only the first iterable is evaluated in any case.
            first, *rest = expr.generators
            variables = {
                **self.variables,
                **dict.fromkeys(bound_by(first.target), self._operand(first.iterable).item()),
            }
            stopped = outer._replace(variables=variables)._under(value.times(ANY))
            for condition in first.conditions:
                stopped._operand(condition)
            stopped._iterations(rest)[0].trend(expr.body)
        return value

    def _comprehension(self, expr: ir.Sum | ir.ExtremeOf | ir.OnlyOf | ir.SetOf | ir.SeqOf | ir.MapOf) -> Trend:
        scope, count = self._iterations(expr.generators)
        default = getattr(expr, "default", None)
        parts = [child for child in ir.children(expr) if isinstance(child, ir.Expr) and child is not default]
        body, *others = map(scope._operand, parts)
        fallback = self._operand(default) if default else CONSTANT
        self.analysis.inspect(self.function, expr, [count], self.context.control)
        match expr:
            case ir.Sum():
                return body | (count.times(self._scaling(expr.body), expr) if count else CONSTANT)
            case ir.SetOf():
                return count | body.times(ANY, expr)
            case ir.SeqOf():
                return count | body.as_item()
            case ir.MapOf():
                return (count | body).times(ANY, expr) | join(others).as_item()
            case ir.ExtremeOf(type=ir.Int() | ir.Bool(), key=None) if not count:
                return body | fallback
            case ir.ExtremeOf(type=ir.Int() | ir.Bool(), key=None) if default:
                first = self.analysis.compare(self.function, [expr.body], [default])
                return (
                    body | fallback | count.times(first | (UP if expr.extreme is ir.Extreme.GREATEST else DOWN), expr)
                )
        return join([count, body, fallback, *others]).times(ANY, expr)


class _Unobserved(TrendAnalysis):
    """An analysis that inspects nothing, for code that only repeats an evaluation."""

    def __init__(self, original: TrendAnalysis) -> None:
        super().__init__(original.program, original.signs)
        self._original = original

    def source(self, expr: ir.Expr) -> Trend:
        return self._original.source(expr)


def evaluates_all(first: ir.Quantified, second: ir.Quantified) -> bool:
    """Return whether a quantifier only evaluates every item of another, as in the translation of `any([...])`."""
    return is_always_true(first) and (ir.children(first.body)[0], first.generators) == (second.body, second.generators)


def is_always_true(quantifier: ir.Quantified) -> bool:
    """Return whether a quantifier is `all(... or True ...)`, which stops at no item."""
    match quantifier:
        case ir.Quantified(quantifier=ir.Quantifier.ALL, body=ir.Logic(op=ir.LogicOp.OR, items=[_, last])):
            return _is_literal(last, True)
    return False


def _is_literal(value: ir.Expr | None, constant: bool) -> bool:
    return isinstance(value, ir.Literal) and value.value is constant


def _unwidened(value: ir.Expr) -> ir.Expr:
    if isinstance(value, ir.Widen) and isinstance(value.type, _ORDERED):
        return _unwidened(value.value)
    return value


def _is_empty(value: ir.Expr) -> bool:
    match _unwidened(value):
        case ir.MakeSet(items=items) | ir.MakeSeq(items=items) | ir.Literal(value=frozenset(items) | tuple(items)):
            return not items and isinstance(value.type, _ORDERED)
    return False


def _is_least(value: ir.Expr, other: ir.Expr) -> bool:
    """Return whether a value is the least that another can have, as in `len(x) == 0`."""
    return _is_empty(value) or (isinstance(other, ir.Length) and isinstance(value, ir.Literal) and value.value == 0)


def _merge(*alternatives: Locals) -> Locals:
    names = dict.fromkeys(name for alternative in alternatives for name in alternative)
    return {name: join(alternative.get(name, CONSTANT) for alternative in alternatives) for name in names}


def _final_at_breaks(body: Sequence[ir.Stmt]) -> set[str]:
    """Return the flags that have their final value at every `break`, as in `found = True; break`."""
    flags = set()
    for name, constant in ((name, constant) for name in assigned_names(body) for constant in (True, False)):
        values = [value for node in ir.walk(*body) for value in assigned_values(node, ir.ToLocal, name)]
        are_set = (before and assigned_values(before[-1], ir.ToLocal, name) for before in find_jumps(body, ir.Break))
        if values and all(_is_literal(value, constant) for value in values) and all(are_set):
            flags.add(name)
    return flags
