"""The timers that run in a state."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any, NamedTuple

from ....models.language import Ref
from ..state import State
from ..steps import Kind, Step
from ..system import System
from .timing import FAILED, TimerField


class Running(NamedTuple):
    """A timer in a field or a `peer`'s entry. It `keeps_time` unless its clock has failed or its process is down."""

    process: Ref[Any]
    field: TimerField
    tag: int
    duration: int
    keeps_time: bool
    has_failed_clock: bool
    peer: Ref[Any] | None = None

    @property
    def identity(self) -> tuple[object, ...]:
        """A key that is unique among the timers before and after a step. Fields that share a timer have one key."""
        return self.process, self.peer, self.tag

    @property
    def expiry(self) -> Step:
        """The step in which it expires."""
        return Step(Kind.ACTION, self.field.expiry, self.process, () if self.peer is None else (self.peer,))

    def expires_in(self, step: Step) -> bool:
        """Return whether a step is the expiry of this field."""
        if step.kind is not Kind.ACTION or (step.process, step.name) != (self.process, self.field.expiry):
            return False
        return self.peer is None or step.arguments[0] == self.peer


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
            timers, tags, codes = (_by_peer(field, values[name]) for name in (field.name, field.tag, field.code))
            for peer, timer in timers.items():
                if timer is not None:
                    duration = field.durations.decode(codes[peer], system.protocol.parameters)
                    yield Running(ref, field, tags[peer], duration, keeps_time, has_failed_clock, peer)


def _by_peer(field: TimerField, value: Any) -> Mapping[Ref[Any] | None, Any]:
    return value if field.peers else {None: value}


def without_timers(system: System, state: State, timers: Iterable[Running]) -> State:
    """Return the state as a property sees it after these timers have expired."""
    processes = list(state.processes)
    for timer in timers:
        number, fields = system.number(timer.process), system.shape.shapes[timer.process.cluster].fields
        values = list(processes[number])
        position = [field.name for field in fields].index(timer.field.name)
        values[position] = None if timer.peer is None else values[position] | {timer.peer: None}
        processes[number] = tuple(values)
    return state._replace(processes=tuple(processes))
