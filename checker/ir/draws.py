"""Find the arguments that a guard requires to be stored in a field.

    def on_vote(self, m: Vote) -> None:
        require(m.term == self.term[m.to])
        self.take(m)                           # require(self.mail.get(m, 0) > 0), and so on

The analysis runs the action on abstract values, assuming that `m` equals nothing in the state. If every path then ends
at a false guard, only the values with which it was compared can give a step.

Trying a value too many costs time, and one too few hides a step. An error before the guard is such a step, so the
analysis gives up at each operation that might fail, and at each that it does not know.

The guard may be any test that is false for a value that is not stored, such as `any(x == m for x in self.queue)` or `m
in self.inbox[m.to]`. A small type without a set inside is tried whole.
"""

from __future__ import annotations

import operator
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from enum import Enum, auto

from ..semantics.draws import Draws, Each, PathStep, Source
from . import expressions as e
from . import statements as s
from . import types as t
from .callgraph import fields_written
from .fits import parts, plain
from .frozen import Node
from .program import Function, Program
from .unions import variants
from .walk import children, walk


class _Plain(Enum):
    ARGUMENT = auto()
    SELF = auto()
    UNKNOWN = auto()


@dataclass(frozen=True)
class _Known:
    value: bool | int | None


@dataclass(frozen=True)
class _Given:
    """Another argument, or a part of an argument or of a field. Unlike a computed value, it lies within its type."""

    type: t.Type


@dataclass(frozen=True)
class _Stored:
    """A value at one of these places in the state before the step, with their declared type if they have the same."""

    sources: tuple[Source, ...]
    type: t.Type | None = None

    def at(self, step: PathStep) -> _Stored:
        sources = tuple(Source(source.field, (*source.path, step)) for source in self.sources)
        return _Stored(sources, self.type and _part_type(self.type, step))


@dataclass(frozen=True)
class _Collection:
    item: _Value


_Value = _Plain | _Known | _Given | _Stored | _Collection | tuple["_Value", ...]
_FALSE = _Known(False)
_UNKNOWN = _Plain.UNKNOWN

_TOTAL = (
    *(e.Parameter, e.Identity, e.Members, e.Peers, e.Processes, e.Domain, e.Rank, e.Absolute, e.IsInstance, e.Length),
    *(e.MakeTuple, e.MakeRecord, e.Replace, e.MakeSeq, e.MakeSet, e.MakeMap, e.MapUpdate, e.Concat, e.Slice),
    *(e.Enumerate, e.Reversed, e.Sorted),
)
"""The other expressions that cannot fail unless an operand does."""

_ORDERS: dict[e.OrderOp, Callable[[int, int], bool]] = {
    e.OrderOp.LESS: operator.lt,
    e.OrderOp.LESS_EQUAL: operator.le,
    e.OrderOp.GREATER: operator.gt,
    e.OrderOp.GREATER_EQUAL: operator.ge,
}


class _Doubt(Exception):
    """The action may fail before its guard, or the analysis does not know a construct."""


class _Disabled(Exception):
    """A call ends at a false guard on every path."""


def find_draws(program: Program, action: str) -> Draws:
    """Return the sources of each parameter of an action whose other values are certain to disable it."""
    function = program.functions[action]
    found = {}
    for parameter in function.parameters:
        if isinstance(parameter.type, t.Bool | t.EnumT | t.RefT | t.SymbolT | t.OptionalT):
            continue
        run = _Run(program, excluded=[])
        if run.is_disabled(function, parameter.name):
            found[parameter.name] = _needed_sources(program, function, parameter.name, list(run.compared))
    return {name: sources for name, sources in found.items() if sources}


def _needed_sources(program: Program, function: Function, name: str, compared: list[Source]) -> tuple[Source, ...]:
    """Leave out the sources that decide nothing, such as that of `m not in self.done`."""
    needed, excluded = compared, list[Source]()
    for source in compared:
        run = _Run(program, [*excluded, source])
        # Without the source, the run may take another branch, and assume something about further ones.
        if run.is_disabled(function, name) and run.compared.keys() <= set(needed):
            excluded.append(source)
            needed = list(run.compared)
    return tuple(needed)


@dataclass
class _Scope:
    """The locals on one path, and the `_shape` of the expressions that are known not to be None there."""

    owner: _Value
    values: dict[str, _Value]
    returned: list[_Value] = field(default_factory=list)
    present: frozenset[object] = frozenset()

    def after(self, test: e.Expr | None = None, outcome: bool = True) -> _Scope:
        """Return a copy for the code that runs if a test has this outcome."""
        learnt = frozenset(_present_if(test, outcome)) if test else frozenset()
        return replace(self, values=dict(self.values), present=self.present | learnt)


def _present_if(test: e.Expr, outcome: bool) -> Iterator[object]:
    match test:
        case e.Not(value=inner):
            yield from _present_if(inner, not outcome)
        case e.Logic(op=op, items=items) if (op is e.LogicOp.AND) == outcome:
            for item in items:
                yield from _present_if(item, outcome)
        case e.Equal(left=value, right=e.Literal(value=None)) if not outcome:
            yield _shape(value)


def _shape(part: object) -> object:
    """Return a value that is equal for two expressions if they differ only in their places."""
    if isinstance(part, Node):
        return type(part), *(_shape(value) for name, value in vars(part).items() if name != "place")
    return tuple(map(_shape, part)) if type(part) is tuple else part


class _Run:
    """One run of an action. The argument may equal a value in the `excluded` sources, and none in the others."""

    def __init__(self, program: Program, excluded: Sequence[Source]) -> None:
        self._program = program
        self._excluded = excluded
        self._written: set[str] = set()
        self._argument_type: t.Type | None = None
        self.compared: dict[Source, None] = {}

    def is_disabled(self, action: Function, name: str) -> bool:
        types = {parameter.name: parameter.type for parameter in action.parameters}
        self._argument_type = types[name]
        arguments = [_Plain.ARGUMENT if other == name else _Given(type_) for other, type_ in types.items()]
        try:
            self._call(action, _Plain.SELF, arguments)
        except _Disabled:
            return True
        except _Doubt:
            return False
        return False

    def _call(self, function: Function, owner: _Value, arguments: Sequence[_Value]) -> _Value:
        names = (parameter.name for parameter in function.parameters)
        scope = _Scope(owner, dict(zip(names, arguments, strict=True)))
        if self._block(function.body, scope) is not None:
            scope.returned.append(_Known(None))
        if not scope.returned:
            raise _Disabled
        return _join(*scope.returned)

    def _block(self, body: Sequence[s.Stmt], scope: _Scope) -> _Scope | None:
        """Return the scope after some statements, or None if no path gets there."""
        current: _Scope | None = scope
        for statement in body:
            if current is None:
                break
            try:
                current = self._statement(statement, current)
            except _Disabled:
                return None
        return current

    def _statement(self, statement: s.Stmt, scope: _Scope) -> _Scope | None:
        match statement:
            case s.Require(condition=test):
                return None if self._value(test, scope) == _FALSE else scope.after(test)
            case s.Assign():
                return self._assign(statement, scope)
            case s.Perform(call=call):
                self._value(call, scope)
                return scope
            case s.If():
                return self._branch(statement, scope)
            case s.For():
                return self._loop(statement, scope)
            case s.Return(value=value):
                scope.returned.append(_Known(None) if value is None else self._value(value, scope))
                return None
            case s.Break() | s.Continue():
                return None
        raise _Doubt

    def _assign(self, statement: s.Assign, scope: _Scope) -> _Scope:
        values = [self._value(value, scope) for value in statement.values]
        after = scope.after()
        for target, value in zip(statement.targets, values, strict=True):
            if isinstance(target, s.ToField):
                self._written.add(target.name)
                continue
            if target.name in after.values:
                after.present = frozenset()
            after.values[target.name] = value
        return after

    def _branch(self, statement: s.If, scope: _Scope) -> _Scope | None:
        test = self._value(statement.test, scope)
        ends = []
        for outcome, body in ((True, statement.then), (False, statement.other)):
            if test != _Known(not outcome) and (end := self._block(body, scope.after(statement.test, outcome))):
                ends.append(end)
        if len(ends) < 2:
            return next(iter(ends), None)
        one, other = ends
        values = {name: _join(value, other.values[name]) for name, value in one.values.items() if name in other.values}
        return replace(scope, values=values, present=one.present & other.present)

    def _loop(self, statement: s.For, scope: _Scope) -> _Scope:
        """Run the body once, knowing nothing of what earlier iterations may have assigned."""
        item = _item_of(self._value(statement.iterable, scope), statement.iterable.type)
        self._written |= fields_written(self._program, *statement.body)
        assigned = {node.name for node in walk(statement) if isinstance(node, s.ToLocal | e.Pattern)}
        values = {name: _UNKNOWN if name in assigned else value for name, value in scope.values.items()}
        after = replace(scope, values=values, present=frozenset())
        self._block(statement.body, _bind(after, statement.target, item))
        return after

    def _perhaps(self, expression: e.Expr, scope: _Scope) -> _Value:
        """Evaluate an expression that only some paths reach. The others pass a false guard in it by."""
        try:
            return self._value(expression, scope)
        except _Disabled:
            return _UNKNOWN

    def _value(self, expression: e.Expr, scope: _Scope) -> _Value:
        match expression:
            case e.Literal(value=bool() | int() | None as value) if not isinstance(expression.type, t.EnumT):
                return _Known(value)
            case e.Literal(value=frozenset() | () as value) | e.MakeSet(items=value) | e.MakeSeq(items=value) if (
                not value
            ):
                return _Collection(_Stored(()))
            case e.Literal():
                return _UNKNOWN
            case e.Local(name=name) if name in scope.values:
                return scope.values[name]
            case e.Self():
                return scope.owner
            case e.ReadField(owner=owner, name=name):
                is_own = self._value(owner, scope) is _Plain.SELF
                return _Stored((Source(name),), expression.type) if is_own and name not in self._written else _UNKNOWN
            case e.Call(functions=(name,), owner=owner, arguments=arguments):
                receiver = _UNKNOWN if owner is None else self._value(owner, scope)
                given = [self._value(argument, scope) for argument in arguments]
                return self._call(self._program.functions[name], receiver, given)
            case e.Not() | e.Logic() | e.Conditional():
                return self._decide(expression, scope)
            case e.Equal() | e.Order() | e.Contains() | e.Count():
                return self._compare(expression, scope)
            case e.Widen() | e.Recast() | e.Unwrap():
                return self._convert(expression, scope)
            case e.RecordItem() | e.TupleItem() | e.MapItem():
                return self._select(expression, scope)
            case e.Quantified() | e.SetOf() | e.SeqOf() | e.Sum():
                return self._comprehend(expression, scope)
            case e.SetOperation() | e.ToSet() | e.ToSeq() | e.MapValues() | e.MapPairs():
                return self._collect(expression, scope)
        if not _is_total(expression):
            raise _Doubt
        for operand in children(expression):
            assert isinstance(operand, e.Expr)
            self._value(operand, scope)
        return _UNKNOWN

    def _decide(self, expression: e.Not | e.Logic | e.Conditional, scope: _Scope) -> _Value:
        match expression:
            case e.Not(value=inner):
                value = self._value(inner, scope)
                return _Known(not value.value) if isinstance(value, _Known) else _UNKNOWN
            case e.Conditional(test=test, then=then, other=other):
                decided = self._value(test, scope)
                if isinstance(decided, _Known):
                    return self._value(then if decided.value else other, scope.after(test, bool(decided.value)))
                return _join(self._perhaps(then, scope.after(test)), self._perhaps(other, scope.after(test, False)))
        goes_on = expression.op is e.LogicOp.AND
        result: _Value = _Known(goes_on)
        for item in expression.items:
            value = self._perhaps(item, scope) if result is _UNKNOWN else self._value(item, scope)
            if value == _Known(not goes_on):
                return value
            if value != _Known(goes_on):
                result = _UNKNOWN
            scope = scope.after(item, goes_on)
        return result

    def _compare(self, expression: e.Equal | e.Order | e.Contains | e.Count, scope: _Scope) -> _Value:
        first, second = (operand for operand in children(expression) if isinstance(operand, e.Expr))
        one, other = self._value(first, scope), self._value(second, scope)
        match expression, one, other:
            case e.Equal(), _Known(value=left), _Known(value=right):
                return _Known(left == right)
            case e.Order(op=op), _Known(value=int(left)), _Known(value=int(right)):
                return _Known(_ORDERS[op](left, right))
            case e.Equal(), _, _ if _are_alike(first.type, second.type):
                return _FALSE if self._differs(one, other) or self._differs(other, one) else _UNKNOWN
            case e.Contains(), _, _ if self._is_absent(one, first.type, other, second.type):
                return _FALSE
            case e.Count(), _, _ if self._is_absent(other, second.type, one, first.type):
                return _Known(0)
        return _UNKNOWN

    def _is_absent(self, item: _Value, item_type: t.Type, collection: _Value, collection_type: t.Type) -> bool:
        if not isinstance(collection_type, t.SetT | t.SeqT | t.BagT | t.DictT):
            return False
        is_alike = _are_alike(item_type, parts(collection_type)[0])
        return is_alike and self._differs(item, _item_of(collection, collection_type))

    def _differs(self, argument: _Value, stored: _Value) -> bool:
        """Return whether the assumption says that two values differ."""
        if argument is not _Plain.ARGUMENT or not isinstance(stored, _Stored):
            return False
        if any(source in self._excluded for source in stored.sources):
            return False
        self.compared |= dict.fromkeys(stored.sources)
        return True

    def _convert(self, expression: e.Widen | e.Recast | e.Unwrap, scope: _Scope) -> _Value:
        inner = expression.value
        value = self._value(inner, scope)
        if isinstance(expression, e.Unwrap):
            is_present = not self._written and _shape(inner) in scope.present and not _has_call(inner)
            if not is_present and value is not _Plain.ARGUMENT:
                raise _Doubt
        elif not set(variants(inner.type)) <= set(variants(expression.type)) and not isinstance(inner, e.Local):
            raise _Doubt  # a field may have changed since `isinstance` narrowed its type
        if isinstance(value, _Known) or _are_alike(inner.type, expression.type):
            return value
        if isinstance(expression.type, t.SetT) and isinstance(value, _Collection) and value.item == _Stored(()):
            return value
        return _UNKNOWN

    def _select(self, expression: e.RecordItem | e.TupleItem | e.MapItem, scope: _Scope) -> _Value:
        whole, type_ = self._value(expression.value, scope), expression.value.type
        declared = self._declared_type(whole)
        step: PathStep = Each.ITEM
        match expression, type_:
            case e.TupleItem(index=index), t.TupleT():
                step = index
            case e.RecordItem(name=name), t.RecordT(cls=cls):
                step = cls, name
            case e.MapItem(key=key), t.DictT():
                if self._is_absent(self._value(key, scope), key.type, whole, type_):
                    return _Known(None)
            case e.MapItem(key=key), _:
                given = self._declared_type(self._value(key, scope))
                is_any_valid = isinstance(key.type, t.Bool | t.EnumT | t.SymbolT)
                if not isinstance(declared, t.MapT) or declared.key != (key.type if is_any_valid else given):
                    raise _Doubt
            case _:
                return _UNKNOWN
        if isinstance(whole, _Stored):
            return whole.at(step)
        part = declared and _part_type(declared, step)
        return _Given(part) if part else _UNKNOWN

    def _declared_type(self, value: _Value) -> t.Type | None:
        """Return the type within which a value lies. That of an expression may come from an unchecked annotation."""
        if value is _Plain.ARGUMENT:
            return self._argument_type
        return value.type if isinstance(value, _Given | _Stored) else None

    def _comprehend(self, expression: e.Quantified | e.SetOf | e.SeqOf | e.Sum, scope: _Scope) -> _Value:
        if fields_written(self._program, expression):
            raise _Doubt
        is_empty = False
        for generator in expression.generators:
            item = _item_of(self._perhaps(generator.iterable, scope), generator.iterable.type)
            scope = _bind(scope, generator.target, item)
            for condition in generator.conditions:
                is_empty |= self._perhaps(condition, scope) == _FALSE
                scope = scope.after(condition)
        body = self._perhaps(expression.body, scope)
        if isinstance(expression, e.SetOf | e.SeqOf):
            return _Collection(body)
        is_any = isinstance(expression, e.Quantified) and expression.quantifier is e.Quantifier.ANY
        return _FALSE if is_any and (is_empty or body == _FALSE) else _UNKNOWN

    def _collect(
        self, expression: e.SetOperation | e.ToSet | e.ToSeq | e.MapValues | e.MapPairs, scope: _Scope
    ) -> _Value:
        if isinstance(expression, e.SetOperation):
            sides = expression.left, expression.right
            left, right = (_item_of(self._value(side, scope), side.type) for side in sides)
            is_within_left = expression.op in (e.SetOp.DIFFERENCE, e.SetOp.INTERSECTION)
            return _Collection(left if is_within_left else _join(left, right))
        whole, type_ = self._value(expression.value, scope), expression.value.type
        item = whole.at(Each.ITEM) if isinstance(whole, _Stored) else _UNKNOWN
        if isinstance(expression, e.MapValues):
            return _Collection(item)
        if isinstance(expression, e.MapPairs):
            return _Collection((_item_of(whole, type_), item))
        return _Collection(_item_of(whole, type_))


def _item_of(collection: _Value, type_: t.Type) -> _Value:
    """Return what an iteration yields."""
    match collection, type_:
        case _Collection(item=item), _:
            return item
        case _Stored(), t.DictT():
            return collection.at(Each.KEY)
        case _Stored(), t.SetT() | t.SeqT():
            return collection.at(Each.ITEM)
    return _UNKNOWN


def _bind(scope: _Scope, pattern: e.Pattern, value: _Value) -> _Scope:
    scope = scope.after()
    if pattern.name in scope.values:
        scope.present = frozenset()
    if pattern.name:
        scope.values[pattern.name] = value
    for position, part in enumerate(pattern.items):
        scope = _bind(scope, part, value[position] if isinstance(value, tuple) else _UNKNOWN)
    return scope


def _join(*values: _Value) -> _Value:
    if all(value == values[0] for value in values):
        return values[0]
    stored = [value for value in values if isinstance(value, _Stored)]
    if len(stored) == len(values):
        sources = tuple(dict.fromkeys(source for value in stored for source in value.sources))
        return _Stored(sources, stored[0].type if all(value.type == stored[0].type for value in stored) else None)
    if _Collection(_Stored(())) in values:  # as in `self.inbox.get(node, frozenset())`
        others = [value for value in values if value != _Collection(_Stored(()))]
        return _Collection(_join(*(_item_of(value, t.SetT(t.Never())) for value in others)))
    return _UNKNOWN


def _part_type(type_: t.Type, step: PathStep) -> t.Type | None:
    match type_, step:
        case t.OptionalT(item=item), _:
            return _part_type(item, step)
        case t.TupleT(items=items), int():
            return items[step]
        case _, (cls, name):
            return next((record.item(name) for record in variants(type_) if record.cls is cls), None)
        case t.MapT(key=key), Each.KEY:
            return key
        case t.MapT() | t.SetT() | t.SeqT(), Each.ITEM:
            return parts(type_)[-1]
    return None


def _are_alike(one: t.Type, other: t.Type) -> bool:
    """Return whether the values of two types are stored in the same way, apart from None and unions."""
    one, other = (type_.item if isinstance(type_, t.OptionalT) else type_ for type_ in (one, other))
    return plain(one) == plain(other) or bool({*variants(one)} & {*variants(other)})


def _is_total(expression: e.Expr) -> bool:
    match expression:
        case e.Arithmetic(op=e.ArithmeticOp.DIVIDE | e.ArithmeticOp.REMAINDER, right=step) | e.Range(step=step):
            return isinstance(step, e.Literal) and step.value != 0
    return isinstance(expression, (e.Arithmetic, *_TOTAL))


def _has_call(expression: e.Expr) -> bool:
    return any(isinstance(node, e.Call) for node in walk(expression))
