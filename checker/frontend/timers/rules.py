"""Check that a model only starts, copies and stops timers, and sees whether they run."""

from __future__ import annotations

from collections.abc import Iterator

from ....models.language import Clocks, ModelError, RestoredDisk
from ....models.language.fields import StorageClass
from ....models.language.timers import MAX_TIMERS, RunningTimer
from ... import ir
from ...ir.callgraph import entry_points, walk_reachable
from ...ir.timers import is_timer, is_timer_field, list_timers, peers_of
from ...ir.value_flow import ValueFlow
from ..declarations.symbols import defining_class
from ..errors import make_error
from ..scope import Notes
from ..statements.functions import FunctionCompiler

_IN_MESSAGE = (
    "if the real receiver counts from the arrival, send an int and start Timer(m.duration) there; if it compares a "
    "timestamp with its own clock, see the recipe for a stored deadline in docs/timers.md"
)

_IN_COLLECTION = (
    "for a timer for each peer, write Map[Ref[Peer], Timer | None] = volatile(every(None)); otherwise use one field "
    "for each timer, or one timer for the latest deadline"
)


def _holds_timer(type_: ir.Type) -> bool:
    """Return whether a type contains a timer, other than in a record, which is reported where it is declared."""
    return is_timer(type_) or (not isinstance(type_, ir.RecordT) and any(map(_holds_timer, ir.parts(type_))))


def check_timers(program: ir.Program, compiler: FunctionCompiler) -> Iterator[ModelError]:
    """Report the declarations and uses of timers that have no meaning."""
    if RunningTimer not in compiler.annotations.records:
        return
    misplaced = list(_misplaced(program, compiler))
    for place, where, advice in misplaced:
        yield make_error("timer-place", place, where=where, advice=advice)
    declared = sum(isinstance(fault, Clocks) for fault in program.cls.faults)
    if declared != 1:
        owner = defining_class(program.cls, "faults")
        place = compiler.sources.attribute(owner, "faults") if program.cls.faults else program.place
        yield make_error("no-clocks", place, protocol=program.name, count="several" if declared else "no")
    if misplaced:  # each use of such a timer would repeat that error
        return
    yield from _check_copies(program, compiler.notes)
    for node in ir.walk(*program.functions.values()):
        if _observes_timer(node):
            yield make_error("timer-read", node.place)
    yield from _check_calls(program, compiler.notes)


def _misplaced(program: ir.Program, compiler: FunctionCompiler) -> Iterator[tuple[ir.Place, str, str]]:
    own_field = "give it a field of its own in a process: lease: Timer | None = volatile(None)"
    for record in map(compiler.annotations.record, compiler.annotations.records):
        for name, item in zip(record.names, record.items, strict=True):
            if not _holds_timer(item):
                continue
            place = compiler.sources.attribute(record.cls, name)
            if record.is_message:
                yield place, "a message", _IN_MESSAGE
            else:
                yield place, "a record", own_field
    for name in (*program.steps, *(formula.function for formula in program.temporal)):
        for parameter in program.functions[name].parameters:
            if _holds_timer(parameter.type):
                yield (
                    parameter.place,
                    "an argument that the checker chooses",
                    "choose a duration, and start Timer(duration)",
                )
    yield from (
        (declared.place, "a field of the protocol", own_field)
        for declared in program.shared
        if _holds_timer(declared.type)
    )
    for process in program.processes:
        timers = [declared for declared in process.fields if _holds_timer(declared.type)]
        backups = (fault.of for fault in program.faults if isinstance(fault, RestoredDisk))
        has_backups = issubclass(process.type.classes[0], tuple(backups))
        for field in timers:
            if not is_timer_field(field.type):
                yield field.place, "this collection", _IN_COLLECTION
            elif has_backups and field.keeping is StorageClass.DURABLE:
                yield field.place, "a backup of RestoredDisk", "make it volatile, and start it in a @restart method"
        for field in timers[MAX_TIMERS:]:
            yield field.place, f"more than {MAX_TIMERS} fields of a process", "model other timeouts as actions"


def _check_copies(program: ir.Program, notes: Notes) -> Iterator[ModelError]:
    """Report a running timer that may get into an entry of a map, or out of one."""
    owners = [process for process in program.processes if any(peers_of(field.type) for field in process.fields)]
    if not owners:
        return
    flow = ValueFlow(program, notes.timer_starts)
    for process in owners:
        for field in (declared for declared in process.fields if is_timer_field(declared.type)):
            for _, origin in list_timers(flow, field.name, flow.stored[process.type, field.name]):
                is_start = isinstance(origin, ir.Call) and origin.functions[0] in notes.timer_starts
                is_shared = is_timer(field.type) and isinstance(origin, ir.ReadField)
                if not (is_start or is_shared or isinstance(origin, ir.Literal)):
                    yield make_error("timer-copy", origin.place, name=field.name)


def _observes_timer(node: ir.Node) -> bool:
    """Return whether a node may tell two running timers apart."""
    match node:
        case ir.Equal(left=left, right=right) | ir.Order(left=left, right=right):
            return _holds_timer(left.type) and not _is_none(left) and not _is_none(right)
        case ir.Contains(item=item) | ir.Count(item=item):
            return _holds_timer(item.type) and not _is_none(item)
        case ir.RecordItem(value=value) | ir.Replace(value=value) | ir.Sorted(value=value):
            return _holds_timer(value.type)
        case ir.ExtremeOf() | ir.Domain() | ir.Expr(type=ir.SetT() | ir.MapT()):
            return _holds_timer(node.type) and not peers_of(node.type)
    return False


def _is_none(expr: ir.Expr) -> bool:
    if isinstance(expr, ir.Widen):
        return _is_none(expr.value)
    return isinstance(expr, ir.Literal) and expr.value is None


def _check_calls(program: ir.Program, notes: Notes) -> Iterator[ModelError]:
    def calls(*roots: ir.Node) -> list[ir.Call]:
        return [node for node in walk_reachable(program, *roots) if isinstance(node, ir.Call)]

    functions = program.functions
    roots = set(entry_points(program))
    of_processes = {name for process in program.processes for name in process.steps}
    pure: list[ir.Node] = [functions[name] for name in sorted(roots - of_processes)]
    pure += [node for node in ir.walk(*functions.values()) if hasattr(node, "generators")]
    for call in calls(*pure):
        if call.functions[0] in notes.timer_starts:
            yield make_error("timer-start", call.place, where="in a comprehension, or outside the steps of its process")
    on_states = {invariant.function for invariant in (*program.invariants, *program.lemmas)}
    for call in calls(*(functions[name] for name in sorted(roots - on_states))):
        if call.functions[0] in notes.outlasts:
            yield make_error("outlasts-place", call.place)
