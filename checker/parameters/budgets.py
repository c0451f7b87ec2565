"""Find the fields that `@initial` fills and that steps only use up.

    client.left = self.requests    # in `@initial`
    self.left -= 1                 # in a step: a budget, which ends a run just as a counter with a limit does
    self.left = self.retries       # in a step: a refill, so the protocol enforces that limit again and again

The parameter of a budget is raised. One budget too many can cause a false alarm. One too few keeps a bound at its
value, and the result prints that.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping

from ...models.language.memo import once_per_check
from .. import ir
from ..ir.callgraph import reachable_functions
from ..ir.fits import parts
from ..ir.value_flow import Value, ValueFlow, flow_of

_SELECTIONS = (
    ir.MapItem,
    ir.MapPairs,
    ir.MapValues,
    ir.Reversed,
    ir.SeqItem,
    ir.Slice,
    ir.Sorted,
    ir.ToSeq,
    ir.ToSet,
    ir.TupleItem,
)
"""The expressions that have no more than their `value`."""

Calls = Mapping[str, ir.Call]
"""The call through which each function was entered. A helper may serve a budget and another field alike."""


@once_per_check
def find_budgets(program: ir.Program) -> list[ir.ToField]:
    """Return the fields that start full, and that steps assign but never raise."""
    flow = flow_of(program)
    steps = [function.name for function in reachable_functions(program, *(set(program.steps) - set(program.initial)))]
    updates: dict[tuple[str, ir.Type], list[Value]] = defaultdict(list)
    for target, value in list_assignments(program, steps):
        updates[target.name, target.type].append(value)
    initial = (function.name for function in reachable_functions(program, *program.initial))
    filled = [target for target, value in list_assignments(program, initial) if not _is_empty(value.expr, target.type)]
    budgets = []
    for field in filled:
        values = [value for value in updates[field.name, field.type] if not _is_empty(value.expr, field.type)]
        remainders = _Remainders(flow, field, steps)
        if values and all(remainders.includes(value, {}) for value in values):
            budgets.append(field)
    return budgets


def list_assignments(program: ir.Program, functions: Iterable[str]) -> Iterator[tuple[ir.ToField, Value]]:
    """Yield each field that these functions assign, with its new value."""
    for name in functions:
        for node in ir.walk(*program.functions[name].body):
            if not isinstance(node, ir.Assign):
                continue
            for target, value in zip(node.targets, node.values, strict=True):
                if isinstance(target, ir.ToField):
                    yield target, Value(name, value)


class _Remainders:
    """The values that are no more than what a field has held. `steps` are the functions that run after the start."""

    def __init__(self, flow: ValueFlow, field: ir.ToField, steps: Iterable[str]) -> None:
        self._flow, self._field, self._steps = flow, field, set(steps)
        self._open: set[Value] = set()

    def includes(self, value: Value, calls: Calls) -> bool:
        """Return whether assigning a value to the field cannot refill it."""
        if _is_empty(value.expr, self._field.type) or value in self._open:  # a cycle adds nothing by itself
            return True
        if value.function not in self._steps:  # `@initial` has put a full copy aside
            return False
        self._open.add(value)
        is_included = self._is_remainder(value, calls)
        self._open.remove(value)
        return is_included

    def _is_remainder(self, value: Value, calls: Calls) -> bool:
        function, expr = value

        def all_remain(*operands: ir.Expr) -> bool:
            return all(self.includes(Value(function, operand), calls) for operand in operands)

        match expr:
            case ir.ReadField(name=name) if name == self._field.name:
                return True
            case ir.RecordItem(value=record) if _is_within(record.type, self._field.type):
                return all_remain(record)
            case ir.ReadField() | ir.RecordItem():  # a copy in another field, or in a message
                return self._includes_all(self._flow.operands(value), {})
            case ir.Arithmetic(op=ir.ArithmeticOp.SUBTRACT | ir.ArithmeticOp.DIVIDE, left=left, right=right):
                return not _is_negative(right) and all_remain(left)
            case ir.Arithmetic(op=ir.ArithmeticOp.ADD, left=left, right=right):
                return _is_negative(right) and all_remain(left)
            case ir.ExtremeOf(extreme=extreme, generators=[ir.Generator(iterable=ir.MakeSeq(items=items))]):
                if extreme is ir.Extreme.LEAST:
                    return any(map(all_remain, items))
                return all_remain(*(item for item in items if not isinstance(item, ir.Literal)))  # that is a floor
            case ir.SetOperation(op=ir.SetOp.DIFFERENCE, left=left):
                return all_remain(left)
            case ir.SetOperation(op=ir.SetOp.INTERSECTION, left=left, right=right):
                return all_remain(left) or all_remain(right)
            case ir.Concat(left=ir.Slice(lo=None) as before, right=ir.Slice() as after):  # without one item
                return all_remain(before, after)
            case ir.Concat(  # `items[index] = item`
                left=ir.Concat(left=before, right=ir.MakeSeq(items=[item])), right=ir.Slice(value=ir.Slice()) as after
            ):
                return all_remain(before, item, after)
            case ir.MapUpdate(value=old, entries=entries):
                return all_remain(old, entries)
            case ir.MakeMap(values=items):
                return all_remain(*items)
            case ir.MakeTuple(items=items) | ir.MakeRecord(items=items):
                return all_remain(*filter(_is_amount, items))
            case ir.Replace(value=record, items=items):
                return all_remain(record, *filter(_is_amount, items))
            case ir.SeqOf(body=item) | ir.SetOf(body=item) | ir.MapOf(value=item):
                return all_remain(item)
            case ir.Call(functions=callees):
                return self._includes_all(self._flow.copied_from(value), {**calls, **dict.fromkeys(callees, expr)})
        if isinstance(expr, _SELECTIONS):
            return all_remain(expr.value)
        sources = self._flow.definitions(value)
        if function in calls:
            passed = calls[function].arguments
            sources = [source for source in sources if source.function == function or source.expr in passed]
        return self._includes_all(sources, calls)

    def _includes_all(self, sources: list[Value], calls: Calls) -> bool:
        return bool(sources) and all(self.includes(source, calls) for source in sources)


def _is_empty(value: ir.Expr, type_: ir.Type) -> bool:
    """Return whether a value is None, an empty collection, or a number at the lower end of a field of this type."""
    match value:
        case ir.Widen(value=inner) | ir.Every(value=inner):
            return _is_empty(inner, type_)
        case ir.Literal(value=int() as number):
            return number <= _lower_end(type_)
        case ir.Literal(value=content) | ir.MakeSeq(items=content) | ir.MakeSet(items=content):
            return not content
    return False


def _lower_end(type_: ir.Type) -> int:
    if isinstance(type_, ir.Int) and isinstance(type_.lo, int):
        return max(0, type_.lo)
    if isinstance(type_, ir.MapT):
        return _lower_end(type_.value)
    return 0


def _is_negative(number: ir.Expr) -> bool:
    return isinstance(number, ir.Literal) and isinstance(number.value, int) and number.value < 0


def _is_amount(value: ir.Expr) -> bool:
    return not isinstance(value.type, ir.Bool | ir.EnumT | ir.RefT | ir.SymbolT)


def _is_within(part: ir.Type, whole: ir.Type) -> bool:
    return part == whole or any(_is_within(part, inner) for inner in parts(whole))
