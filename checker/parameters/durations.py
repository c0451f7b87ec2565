"""Tell the parameters that limit the duration of a timer from the bounds of counters that a duration depends on.

In `Timer(10 * self.term)`, a higher bound on terms gives a larger instance of the same design. In
`Timer(min(self.wanted, self.longest))`, a higher `longest` gives another design.

The range of an argument that becomes a duration limits a duration too. The bound of `term` counts as that of a counter
if terms are also compared with each other, or if nothing tests the timer. So does the bound of `attempts` in `Timer(2 *
self.attempts)`, if attempts count up by one, and only their range or a `require` limits them.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from enum import Enum, auto

from ...models.language.arithmetic import names_in
from ...models.language.memo import once_per_check
from ...models.language.parameters import dependent_parameters
from ..ir.expressions import Arithmetic, ArithmeticOp, Call, Equal, Expr, Literal, Order, Parameter, ReadField
from ..ir.frozen import Node
from ..ir.program import Program
from ..ir.statements import Require
from ..ir.timers import is_timer_field, list_timers
from ..ir.types import Int, MapT, OptionalT, Type
from ..ir.value_flow import Value, ValueFlow
from ..ir.walk import walk
from ..semantics.timers.timing import START, is_generated_file


class TimeRole(Enum):
    """The meaning of a parameter that a duration depends on."""

    DURATION = auto()
    COUNTER = auto()
    UNCLEAR = auto()
    """It limits a duration, but also a number that may count something."""


@once_per_check
def classify_time_parameters(program: Program) -> dict[str, TimeRole]:
    """Return the role of each parameter that determines a duration or the accuracy of clocks."""
    if program.timing is None:
        return {}
    analysis = _Analysis(program)
    return {name: analysis.classify(name) for name in sorted(program.timing.parameters)}


class _Analysis:
    """The flow of numbers into durations, in the model's own code."""

    def __init__(self, program: Program) -> None:
        self._program = program
        starts = {name for name in program.functions if name.endswith(START)}
        self._flow = ValueFlow(program, starts)
        self._nodes: list[Node] = []
        calls = []
        for name, function in program.functions.items():
            if name in program.rules:  # `@fits` only relates the parameters
                continue
            for node in walk(*function.body):
                if not is_generated_file(node.place.file):
                    self._nodes.append(node)
                    if isinstance(node, Call) and node.functions[0] in starts:
                        calls.append((Value(name, node), Value(name, node.arguments[0])))
        unread = self._find_unread_starts()
        self._inputs = list(self._flow.inputs(duration for start, duration in calls if start not in unread))
        self._unread_inputs = list(self._flow.inputs(duration for start, duration in calls if start in unread))

    def _find_unread_starts(self) -> set[Value]:
        """Return the starts of timers that no code tests, so that their durations make no difference."""
        read = {node.name for node in self._nodes if isinstance(node, ReadField)}
        read.update(
            part for name in self._program.functions if name.startswith("outlasts$") for part in name.split("$")
        )
        unread, tested = set[Value](), set[Value]()
        for (_, field), values in list(self._flow.stored.items()):
            if any(is_timer_field(value.expr.type) for value in values):
                (tested if field in read else unread).update(list_timers(self._flow, field, values))
        return unread - tested

    def classify(self, name: str) -> TimeRole:
        """Return the role of one parameter."""
        names = dependent_parameters(self._program.cls, [name])
        numbers = [value for value in self._inputs if _is_bounded_by(value.expr.type, names)]
        is_direct = self._sets_duration(names, numbers)
        if not numbers:
            is_bound = not is_direct and any(_is_bounded_by(value.expr.type, names) for value in self._unread_inputs)
            return TimeRole.COUNTER if is_bound else TimeRole.DURATION
        has_other_use = self._has_other_use(names)
        if is_direct:
            is_unclear = has_other_use
        elif has_other_use or (self._counts_by_one(numbers) and self._only_ends_runs(names)):
            return TimeRole.COUNTER
        else:
            is_unclear = self._grows(numbers) or any(map(any, self._list_comparisons(names)))
        if not is_unclear:
            return TimeRole.DURATION
        return TimeRole.COUNTER if self._is_raised_by_preset(name) else TimeRole.UNCLEAR

    def _sets_duration(self, names: frozenset[str], numbers: Iterable[Value]) -> bool:
        """Return whether a duration is computed from the parameter, or from an argument that is chosen up to it."""
        if any(isinstance(expr, Parameter) and expr.name in names for _, expr in self._inputs):
            return True
        handlers = {handler.function for process in self._program.processes for handler in process.handlers}
        return any(self._flow.is_chosen(number) and number.function not in handlers for number in numbers)

    def _has_other_use(self, names: frozenset[str]) -> bool:
        """Return whether numbers within the bound matter without any timer: as keys, or compared with each other."""
        keys = (node.type.key for node in self._nodes if isinstance(node, Expr) and isinstance(node.type, MapT))
        return any(_is_bounded_by(key, names) for key in keys) or any(map(all, self._list_comparisons(names)))

    def _list_comparisons(self, names: frozenset[str]) -> Iterator[tuple[bool, bool]]:
        """Yield for each comparison whether its two sides are numbers within the bound."""
        for node in self._nodes:
            if isinstance(node, Equal | Order):
                yield _is_bounded_by(node.left.type, names), _is_bounded_by(node.right.type, names)

    def _only_ends_runs(self, names: frozenset[str]) -> bool:
        """Return whether the code reads the parameter only in `require`."""
        guards = [node for node in self._nodes if isinstance(node, Require)]
        in_guards = {id(node) for node in walk(*guards)}
        return all(id(node) in in_guards for node in self._nodes if isinstance(node, Parameter) and node.name in names)

    def _counts_by_one(self, numbers: Iterable[Value]) -> bool:
        updates = list(self._updates(numbers))
        return bool(updates) and all(_adds_one(update) for update in updates if update.op is not ArithmeticOp.SUBTRACT)

    def _grows(self, numbers: Iterable[Value]) -> bool:
        return any(update.op in (ArithmeticOp.ADD, ArithmeticOp.MULTIPLY) for update in self._updates(numbers))

    def _updates(self, numbers: Iterable[Value]) -> Iterator[Arithmetic]:
        """Yield the arithmetic from which these numbers get their values, also through helpers and messages."""
        for _, expr in self._flow.inputs(numbers):
            if isinstance(expr, Arithmetic):
                yield expr

    def _is_raised_by_preset(self, name: str) -> bool:
        """Return whether one of the model's `sizes` raises the parameter, and leaves the other times as they are."""
        model, timing = self._program.cls, self._program.timing
        assert timing is not None
        default = model._defaults.get(name)
        own = [size for size in model.sizes if timing.parameters.intersection(size.parameters) == {name}]
        return isinstance(default, int) and any(size.parameters[name] > default for size in own)


def _is_bounded_by(type_: Type, names: frozenset[str]) -> bool:
    if isinstance(type_, OptionalT):
        return _is_bounded_by(type_.item, names)
    return isinstance(type_, Int) and type_.hi is not None and not names.isdisjoint(names_in(type_.hi))


def _adds_one(expr: Arithmetic) -> bool:
    operands: tuple[Expr, Expr] = expr.left, expr.right
    return expr.op is ArithmeticOp.ADD and any(
        isinstance(operand, Literal) and operand.value == 1 for operand in operands
    )
