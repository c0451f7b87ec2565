"""The expressions that a value may come from, without regard to the order of statements."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from typing import NamedTuple

from ...models.language.memo import once_per_check
from .. import ir
from ..semantics.traversal import BreadthFirst

_DEFINING = (ir.Assign, ir.Call, ir.MakeRecord, ir.Replace, ir.Return, ir.Pattern, ir.For, ir.Generator)


class Value(NamedTuple):
    """An expression in a function."""

    function: str
    expr: ir.Expr


class ValueFlow:
    """The definitions of a program's variables and fields. Calls of the `opaque` functions are not followed."""

    def __init__(self, program: ir.Program, opaque: Collection[str]) -> None:
        self._opaque = opaque
        self._locals: dict[tuple[str, str], list[Value]] = defaultdict(list)
        self._iterables: dict[tuple[str, str], list[Value]] = defaultdict(list)
        self._results: dict[str, list[Value]] = defaultdict(list)
        self._chosen = {
            (step, parameter.name) for step in program.steps for parameter in program.functions[step].parameters
        }
        self.stored: dict[tuple[ir.Type | None, str], list[Value]] = defaultdict(list)
        """The values that each field of a process or record is given."""
        for function in program.functions.values():
            for node in ir.walk(*function.body):
                if isinstance(node, _DEFINING):  # most nodes are not, and one test is far quicker than a match
                    self._note(program, function, node)
        self._processes = list(dict.fromkeys(owner for owner, _ in self.stored if isinstance(owner, ir.ProcessT)))

    def _note(self, program: ir.Program, function: ir.Function, node: ir.Node) -> None:
        name = function.name
        match node:
            case ir.Assign(targets=targets, values=values):
                for target, value in zip(targets, values, strict=True):
                    if isinstance(target, ir.ToField):
                        owner = function.owner if target.process is None else target.process.type
                        self.stored[owner, target.name].append(Value(name, value))
                    else:
                        self._locals[name, target.name].append(Value(name, value))
            case ir.Call(functions=callees, arguments=arguments):
                for callee in callees:
                    for parameter, value in zip(program.functions[callee].parameters, arguments, strict=True):
                        self._locals[callee, parameter.name].append(Value(name, value))
            case ir.MakeRecord(type=ir.RecordT(names=fields), items=items) | ir.Replace(names=fields, items=items):
                for field, value in zip(fields, items, strict=True):
                    self.stored[node.type, field].append(Value(name, value))
            case ir.Return(value=ir.Expr() as value):
                self._results[name].append(Value(name, value))
            case ir.Pattern():
                self._chosen.add((name, node.name))
            case ir.For(target=pattern, iterable=iterable) | ir.Generator(target=pattern, iterable=iterable):
                for variable in ir.walk(pattern):
                    assert isinstance(variable, ir.Pattern)
                    self._iterables[name, variable.name].append(Value(name, iterable))

    def iterated_over(self, value: Value) -> list[Value]:
        """Return the collections from which a loop or comprehension takes this variable."""
        if isinstance(value.expr, ir.Local):
            return self._iterables[value.function, value.expr.name]
        return []

    def copied_from(self, value: Value) -> list[Value]:
        """Return the expressions of which a variable, call, conversion or conditional expression is a direct copy."""
        function, expr = value
        match expr:
            case ir.Widen(value=inner) | ir.Unwrap(value=inner):
                return [Value(function, inner)]
            case ir.Conditional(then=then, other=other):
                return [Value(function, then), Value(function, other)]
            case ir.Local(name=name):
                return self._locals[function, name]
            case ir.Call(functions=callees) if callees[0] not in self._opaque:
                return [result for callee in callees for result in self._results[callee]]
        return []

    def definitions(self, value: Value) -> list[Value]:
        """Return the expressions of which a value is a direct copy, or the collections from which a loop takes it."""
        return [*self.copied_from(value), *self.iterated_over(value)]

    def origins(self, values: Iterable[Value]) -> Iterator[Value]:
        """Yield the expressions of which these values may be copies, through variables, calls and conditions."""
        for value in BreadthFirst(dict.fromkeys(values), self.copied_from):
            if self.is_chosen(value) or not self.copied_from(value):
                yield value

    def expand(self, value: Value) -> list[Value]:
        """Return the parts of an expression, and those of the variables and helpers that it uses."""

        def list_parts(whole: Value) -> list[Value]:
            return [Value(whole.function, node) for node in ir.walk(whole.expr) if isinstance(node, ir.Expr)]

        def list_sources(whole: Value) -> Iterator[Value]:
            for part in list_parts(whole):
                yield from self.copied_from(part)

        return [part for source in BreadthFirst([value], list_sources) for part in list_parts(source)]

    def is_chosen(self, value: Value) -> bool:
        """Return whether a value is an argument of a step or the variable of a loop, which no assignment defines."""
        return isinstance(value.expr, ir.Local) and (value.function, value.expr.name) in self._chosen

    def inputs(self, values: Iterable[Value]) -> Iterable[Value]:
        """Return the expressions from which these numbers are computed, also through fields and messages."""
        return BreadthFirst(dict.fromkeys(values), self.operands)

    def operands(self, value: Value) -> list[Value]:
        """Return those from which a number is computed directly."""
        match value.expr:
            case ir.ReadField(owner=ir.Expr(type=ir.ProcessT(classes=classes)), name=name):
                # `@initial` and properties can name the processes of several classes at once.
                owners = (owner for owner in self._processes if not set(classes).isdisjoint(owner.classes))
                return [stored for owner in owners for stored in self.stored.get((owner, name), ())]
            case ir.ReadField(owner=owner, name=name) | ir.RecordItem(value=owner, name=name):
                return self.stored.get((owner.type, name), [])
            case ir.Length():
                return []
        parts = (child.iterable if isinstance(child, ir.Generator) else child for child in ir.children(value.expr))
        return self.copied_from(value) or [Value(value.function, e) for e in parts if isinstance(e, ir.Expr)]


@once_per_check
def flow_of(program: ir.Program) -> ValueFlow:
    """Return the flow of values through all functions of a program."""
    return ValueFlow(program, ())
