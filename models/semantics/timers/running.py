"""The timers that run in a state."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Any, NamedTuple

from ...language import Ref
from ..state import State
from ..steps import Kind, Step
from ..system import System
from .timing import FAILED, TimerField


class Running(NamedTuple):
    """A timer in a field. It `keeps_time` unless its clock has failed or its process is down."""

    process: Ref[Any]
    field: TimerField
    tag: int
    duration: int
    keeps_time: bool
    has_failed_clock: bool

    def expires_in(self, step: Step) -> bool:
        """Return whether a step is the expiry of this field."""
        return step.kind is Kind.ACTION and (step.process, step.name) == (self.process, self.field.expiry)


def running_timers(system: System, state: State | None) -> Iterator[Running]:
    """Yield each field that holds a timer. Fields of one process with equal tags hold the same."""
    shape = system.shape
    if shape.timing is None or state is None:
        return
    shared = {declared.name: value for declared, value in zip(shape.fields, state.shared, strict=True)}
    for ref, stored in zip(system.refs, state.processes, strict=True):
        values = {
            declared.name: value for declared, value in zip(shape.shapes[ref.cluster].fields, stored, strict=True)
        }
        has_failed_clock = ref in shared.get(FAILED, ())
        keeps_time = not has_failed_clock and not system.is_down(state, ref)
        for field in shape.timing.of(ref.cluster):
            if values[field.name] is not None:
                duration = field.durations.decode(values[field.code], system.protocol.parameters)
                yield Running(ref, field, values[field.tag], duration, keeps_time, has_failed_clock)


def without_timers(system: System, state: State, timers: Iterable[Running]) -> State:
    """Return the state as a property sees it after these timers have expired."""
    processes = list(state.processes)
    for timer in timers:
        number, fields = system.number(timer.process), system.shape.shapes[timer.process.cluster].fields
        values = list(processes[number])
        values[[field.name for field in fields].index(timer.field.name)] = None
        processes[number] = tuple(values)
    return state._replace(processes=tuple(processes))
