"""Sign analysis: which numbers are never negative.

`len(voters) * self.weight` grows with the voters only if `weight` is never negative. The monotonicity analysis relies
on a yes, so a doubt means that the number may be negative.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import is_dataclass
from functools import cached_property

from .. import ir
from .callgraph import entry_points, fields_written, reachable_functions

Path = tuple[str, ...]
"""The fields of records that lead from a value to the number in question. Tuples, sets and sequences need no step."""

Question = tuple[str, str, Path]
"""A function, a variable of it, and a path. The function is empty for a field, and the variable for a result."""

_VALUES = "[]"
"""The step from a map to its values."""

_PARTS = (
    ir.Unwrap,
    ir.Widen,
    ir.Recast,
    ir.SeqItem,
    ir.TupleItem,
    ir.Slice,
    ir.ToSeq,
    ir.ToSet,
    ir.Sorted,
    ir.Reversed,
)
_DISPLAYS = (ir.MakeSeq, ir.MakeSet, ir.MakeTuple, ir.Concat, ir.SetOperation)
_COMPOUNDS = (ir.MakeRecord, ir.MakeMap, ir.MapUpdate, ir.MapPairs, ir.Replace, ir.Every, ir.Zip, ir.Enumerate)


class Signs:
    """A flow-insensitive analysis of one step or property and its helpers.

    A field is within its domain when a step starts, but those in `changed` may have left it.
    """

    def __init__(self, program: ir.Program, root: str, changed: Collection[str] = ()) -> None:
        self._program, self._root, self._changed = program, root, changed
        self._answers: dict[Question, bool] = {}

    def is_natural(self, function: ir.Function, value: ir.Expr) -> bool:
        """Return whether a value in a function has no negative number."""
        return self._natural(function, value, ())

    def list_changed(self, function: ir.Function) -> Collection[str]:
        """Return the fields that may have left their domains when a function runs."""
        return self._changed

    def _natural(self, function: ir.Function, value: ir.Expr, path: Path) -> bool:
        def every(*values: ir.Node | None, path: Path = path) -> bool:
            return all(self._natural(function, operand, path) for operand in values if isinstance(operand, ir.Expr))

        match value:
            case _ if not any(_integers(value.type, path)):
                return True
            case ir.Length() | ir.Count() | ir.Rank() | ir.Absolute():
                return True
            case ir.Literal(value=constant):
                return _is_natural_constant(constant)
            case ir.Parameter(name=name):  # it is at least 0 unless its annotation says otherwise
                declared = (parameter.type for parameter in self._program.parameters if parameter.name == name)
                return all(
                    parameter_type == ir.Int() or _is_natural_type(parameter_type, ()) for parameter_type in declared
                )
            case ir.Domain(type=type_):
                return _is_natural_type(type_, path)
            case ir.ReadField(type=type_, name=name):
                return _is_natural_type(type_, path) and self._all(("", name, path), self._stored(name, path))
            case ir.Local(name=name):
                return self._all((function.name, name, path), self._bound(function, name, path))
            case ir.Call(functions=names):
                return all(self._all((name, "", path), self._returned(name, path)) for name in names)
            case ir.Arithmetic(op=ir.ArithmeticOp.REMAINDER, right=right):
                return every(right)
            case ir.Arithmetic(op=op, left=left, right=right):
                return op is not ir.ArithmeticOp.SUBTRACT and every(left, right)
            case ir.Range(lo=first, step=second) | ir.Conditional(then=first, other=second):
                return every(first, second)
            case ir.RecordItem(value=whole, name=name):
                return every(whole, path=(name, *path))
            case ir.MapItem(value=whole) | ir.MapValues(value=whole):
                return every(whole, path=(_VALUES, *path))
            case ir.ExtremeOf(extreme=ir.Extreme.GREATEST, type=ir.Int(), key=None) if items := arguments_of(value):
                return any(self.is_natural(function, operand) for operand in items)
            case ir.ExtremeOf(body=body, default=default) | ir.OnlyOf(body=body, default=default):
                return every(body, default)
            case ir.Sum(body=body) | ir.SetOf(body=body) | ir.SeqOf(body=body):
                return every(body)
            case ir.MapOf(key=key, value=item):
                if path[:1] != (_VALUES,):
                    return every(key, item, path=())
                return every(item, path=path[1:])
            case _ if isinstance(value, _PARTS):
                return every(value.value, path=() if isinstance(value.value.type, ir.MapT) else path)
            case _ if isinstance(value, _DISPLAYS):
                return every(*ir.children(value))
        return isinstance(value, _COMPOUNDS) and every(*ir.children(value), path=())

    def _all(self, question: Question, answers: Iterable[bool]) -> bool:
        """Return whether all answers hold, by induction: a value that is computed from itself keeps its sign."""
        if question not in self._answers:
            known = len(self._answers)
            self._answers[question] = True
            if not all(answers):
                # A yes since then may rest on that assumption. A no cannot.
                for later in list(self._answers)[known:]:
                    if self._answers[later]:
                        del self._answers[later]
                self._answers[question] = False
        return self._answers[question]

    def _nodes(self) -> Iterator[tuple[ir.Function, ir.Node]]:
        return (
            (function, node)
            for function in reachable_functions(self._program, self._root)
            for node in ir.walk(function)
        )

    def _stored(self, field: str, path: Path) -> Iterator[bool]:
        if field in self._changed:
            for function, node in self._nodes():
                yield from (self._natural(function, value, path) for value in assigned_values(node, ir.ToField, field))

    def _returned(self, name: str, path: Path) -> Iterator[bool]:
        function = self._program.functions[name]
        results = (node.value for node in ir.walk(function) if isinstance(node, ir.Return))
        return (self._natural(function, result, path) for result in results if result)

    def _bound(self, function: ir.Function, name: str, path: Path) -> Iterator[bool]:
        for node in ir.walk(*function.body):
            yield from (self._natural(function, value, path) for value in assigned_values(node, ir.ToLocal, name))
            if isinstance(node, ir.For | ir.Generator) and name in bound_by(node.target):
                is_item = node.target.name == name and not isinstance(node.iterable.type, ir.MapT)
                yield self._natural(function, node.iterable, path if is_item else ())
            elif isinstance(node, ir.HeardWhere) and node.target.name == name:
                yield _is_natural_type(node.target.type, path)
        for position, parameter in enumerate(function.parameters):
            if parameter.name != name:
                continue
            if function.name == self._root:
                yield _is_natural_type(parameter.type, path)
            for caller, node in self._nodes():
                if isinstance(node, ir.Call) and function.name in node.functions:
                    yield self._natural(caller, node.arguments[position], path)


class ProgramSigns:
    """The same analysis for a function that any step or property may call."""

    def __init__(self, program: ir.Program) -> None:
        self._program = program

    def is_natural(self, function: ir.Function, value: ir.Expr) -> bool:
        """Return whether a value in a function has no negative number, whichever entry point has called it."""
        return all(signs.is_natural(function, value) for signs in self._of_callers[function.name])

    def list_changed(self, function: ir.Function) -> Collection[str]:
        """Return the fields that may have left their domains when a function runs."""
        return {field for signs in self._of_callers[function.name] for field in signs.list_changed(function)}

    @cached_property
    def _of_callers(self) -> Mapping[str, list[Signs]]:
        callers = defaultdict[str, list[Signs]](list)
        for root in dict.fromkeys(entry_points(self._program)):
            changed = fields_written(self._program, self._program.functions[root])
            signs = Signs(self._program, root, changed)
            for function in reachable_functions(self._program, root):
                callers[function.name].append(signs)
        return callers


def assigned_values(node: ir.Node, kind: type[ir.Target], name: str) -> list[ir.Expr]:
    """Return the values that a node assigns to a local variable or a field, if it is an assignment."""
    pairs = zip(node.targets, node.values, strict=True) if isinstance(node, ir.Assign) else ()
    return [value for target, value in pairs if isinstance(target, kind) and target.name == name]


def bound_by(pattern: ir.Pattern) -> list[str]:
    """Return the variables of a pattern."""
    return [node.name for node in ir.walk(pattern) if isinstance(node, ir.Pattern) and node.name]


def arguments_of(extreme: ir.ExtremeOf) -> tuple[ir.Expr, ...]:
    """Return `a, b` for `max(a, b)` or `min(a, b)`, and nothing for other forms."""
    match extreme:
        case ir.ExtremeOf(body=ir.Local(name=name), generators=[ir.Generator(iterable=ir.MakeSeq() as given) as only]):
            return given.items if only.target.name == name and not only.conditions else ()
    return ()


def _integers(type_: ir.Type, path: Path) -> Iterator[ir.Int]:
    """Yield the integer types at the end of a path, or all those below the point where the path does not apply."""
    match type_:
        case ir.Int():
            yield type_
        case ir.RecordT() if path and (item := type_.item(path[0])):
            yield from _integers(item, path[1:])
        case ir.MapT(value=value) if path[:1] == (_VALUES,):
            yield from _integers(value, path[1:])
        case _:
            rest = () if isinstance(type_, ir.RecordT | ir.MapT | ir.SentT) else path
            yield from (integer for part in ir.parts(type_) for integer in _integers(part, rest))


def _is_natural_type(type_: ir.Type, path: Path) -> bool:
    return all(isinstance(integer.lo, int) and integer.lo >= 0 for integer in _integers(type_, path))


def _is_natural_constant(value: object) -> bool:
    if isinstance(value, tuple | frozenset | Mapping):
        return all(map(_is_natural_constant, value.items() if isinstance(value, Mapping) else value))
    if is_dataclass(value):
        return all(_is_natural_constant(getattr(value, name)) for name in value.__dataclass_fields__)
    return not isinstance(value, int) or value >= 0
