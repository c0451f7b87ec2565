"""Find the durations that each timer field can have, and the fields from which it copies."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from itertools import product

from ....models.language import Clocks
from ....models.language.arithmetic import MAX_LENGTH, evaluate_bound, names_in
from ....models.language.parameters import source_parameters
from ....models.language.timers import MAX_DURATION
from ... import ir
from ...ir.timers import is_timer, is_timer_field, list_timers, peers_of
from ...ir.value_flow import Value, ValueFlow
from ...semantics.timers.timing import EXACT, EXPIRY_PREFIX, Durations, TimerField, Timing
from ...semantics.traversal import BreadthFirst

MAX_KNOWN = 16
"""The number of expressions beyond which durations are stored as numbers."""


def find_timing(program: ir.Program, starts: Collection[str]) -> Timing:
    """Return the timers of a checked program, given the functions that stand for `Timer(...)`."""
    analysis, model = _Analysis(program, starts), program.cls
    (clocks,) = (fault for fault in model.faults if isinstance(fault, Clocks))
    parameters = {*names_in(clocks.drift), *names_in(clocks.faulty)}
    for _, expr in analysis.flow.inputs(analysis.durations.values()):
        if isinstance(expr, ir.Parameter):
            parameters.add(expr.name)
        elif isinstance(expr.type, ir.Int):
            parameters.update(names_in(expr.type.lo or 0), names_in(expr.type.hi or 0))
    return Timing(
        fields=tuple(field for cluster in program.clusters for field in analysis.fields(cluster)),
        durations=analysis.summarise(analysis.durations),
        clocks=clocks,
        clusters=tuple(cluster.name for cluster in program.clusters),
        failure=_free_name("clock_fails", dir(model)) if clocks.faulty else "",
        parameters=source_parameters(model, parameters),
        is_exact=hasattr(model, EXACT),
    )


def find_starts_of_entries(program: ir.Program, starts: Collection[str]) -> set[str]:
    """Return those of the functions that stand for `Timer(...)` whose timers only go into maps."""
    flow, into_maps, into_fields = ValueFlow(program, starts), set[str](), set[str]()
    for process in program.processes:
        for field in process.fields:
            if is_timer_field(field.type):
                origins = list_timers(flow, field.name, flow.stored[process.type, field.name])
                calls = (origin.expr.functions[0] for origin in origins if isinstance(origin.expr, ir.Call))
                (into_fields if is_timer(field.type) else into_maps).update(calls)
    return into_maps - into_fields


def _free_name(name: str, taken: Collection[str]) -> str:
    while name in taken:
        name += "_"
    return name


class _Analysis:
    """The flow of timers and durations. `durations` maps each start of a timer to its argument."""

    def __init__(self, program: ir.Program, starts: Collection[str]) -> None:
        self._program = program
        self.flow = ValueFlow(program, starts)
        self.durations: dict[Value, Value] = {}
        for name, function in program.functions.items():
            for node in ir.walk(*function.body):
                if isinstance(node, ir.Call) and node.functions[0] in starts:
                    self.durations[Value(name, node)] = Value(name, node.arguments[0])

    def fields(self, cluster: ir.ClusterOf) -> Iterator[TimerField]:
        """Yield the timer fields of a cluster."""
        owner = cluster.process
        (process,) = (declared for declared in self._program.processes if declared.type == owner)
        peers = {field.name: peers_of(field.type) for field in process.fields if is_timer_field(field.type)}
        names = [field.name for field in process.fields if is_timer(field.type)]
        copied: dict[str, set[str]] = {name: set() for name in peers}
        started: dict[str, set[Value]] = {name: set() for name in peers}
        for name in peers:
            for origin in list_timers(self.flow, name, self.flow.stored[owner, name]):
                if origin in self.durations:
                    started[name].add(origin)
                elif isinstance(origin.expr, ir.ReadField):
                    copied[name].update({origin.expr.name}.intersection(names))
                elif not isinstance(origin.expr, ir.Literal):
                    copied[name].update(names)
                    started[name].update(self.durations)
        taken = dir(owner.classes[0])
        for slot, name in enumerate(peers):
            sources = set(BreadthFirst([name], copied.__getitem__))
            starts = {start for source in sources for start in started[source]}
            if name in names:  # two fields that get one new timer share it, although neither copies from the other
                sources.update(other for other in names if started[other] & starts)
            taken.append(_free_name(EXPIRY_PREFIX + name, taken))
            durations = self.summarise(starts)
            yield TimerField(cluster.name, name, slot, taken[-1], tuple(sorted(sources)), durations, peers[name])

    def summarise(self, starts: Iterable[Value]) -> Durations:
        """Return the durations of these starts."""
        arguments = [self.durations[start] for start in starts]
        known = self._expressions(arguments, is_exact=True)
        if known is not None:
            return Durations(tuple(known) or ("1",))
        longest = " + ".join(self._expressions(arguments, is_exact=False) or ())
        if not longest or len(longest) > MAX_LENGTH:
            return Durations((), MAX_DURATION)
        return Durations((), longest if names_in(longest) else max(1, evaluate_bound(longest, {})))

    def _expressions(self, values: Iterable[Value], is_exact: bool, outer: tuple[Value, ...] = ()) -> list[str] | None:
        """Return expressions over parameters for all the values, or for upper bounds on them. None means unknown."""
        found: set[str] = set()
        for origin in self.flow.origins(values):
            function, expr = origin
            match expr:
                case ir.Literal(value=int(number)) if number >= 0:
                    found.add(str(int(number)))
                case ir.Parameter(name=name, type=ir.Int()):
                    found.add(name)
                case ir.Arithmetic(op=op, left=left, right=right) if origin not in outer:
                    rises = op in (ir.ArithmeticOp.ADD, ir.ArithmeticOp.MULTIPLY)
                    lefts = self._expressions([Value(function, left)], is_exact, (*outer, origin))
                    rights = self._expressions([Value(function, right)], is_exact or not rises, (*outer, origin))
                    if lefts is None or rights is None:
                        return None
                    if is_exact or rises:
                        found.update(f"({a} {op.value} {b})" for a, b in product(lefts, rights))
                    else:
                        found.update(lefts)
                case ir.ReadField() | ir.RecordItem() | ir.Local() if not is_exact and isinstance(expr.type, ir.Int):
                    if expr.type.hi is None or "-" in str(expr.type.lo):
                        return None
                    found.add(f"({expr.type.hi})")
                case _:
                    return None
        if len(found) > MAX_KNOWN or any(len(expression) > MAX_LENGTH for expression in found):
            return None
        return sorted(found)
