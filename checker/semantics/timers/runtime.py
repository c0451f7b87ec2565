"""Timers on the objects that CPython runs a model on."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from typing import Any

from ....models.language import Map, ModelError, Process, Protocol, Ref, Timer
from ....models.language.timers import MAX_DURATION
from .source import generated_code
from .timing import ASSUMPTION, HISTORY, RESTART, SETTLE, START, START_ENTRY, TimerField, Timing


def _call(timing: Timing, cluster: str, name: str, *arguments: object) -> Any:
    """Call a generated function by name. Unlike the function itself, a reference to this one can be pickled."""
    return generated_code(timing, cluster)[name](*arguments)


class FieldTimer(Timer):
    """The timer in one field of a view, or in the entry of a `peer`, as properties read it."""

    def __init__(
        self, timing: Timing, protocol: Protocol, process: Process, field: TimerField, peer: Ref[Any] | None
    ) -> None:
        self.peer = peer
        self._place_in_view = (process,) if peer is None else (process, peer)
        self._call = partial(_call, timing, "")
        self._number = timing.fields.index(field)
        self.protocol, self.process, self.field, self.slot = protocol, process, field, field.slot
        self.also_outlasts: Callable[[FieldTimer, FieldTimer], bool] | None = None
        """A test for what the margins do not show."""

    def _outlasts(self, other: Timer) -> bool:
        assert isinstance(other, FieldTimer)
        name = f"outlasts_{self._number}_{other._number}"
        has_margin = self._call(name, self.protocol, *self._place_in_view, *other._place_in_view)
        return bool(has_margin) or (self.also_outlasts is not None and self.also_outlasts(self, other))

    def __repr__(self) -> str:
        return f"Timer({self._call(f'duration_{self._number}', *self._place_in_view)})"

    def read(self, name: str) -> Any:
        """Return the timer's value in its field, or in one of the field's ghosts."""
        value = vars(self.process)[name]
        return value if self.peer is None else value[self.peer]

    def write(self, value: object) -> None:
        """Put a value in the timer's place. A state may share the map."""
        fields = vars(self.process)
        fields[self.field.name] = value if self.peer is None else Map({**fields[self.field.name], self.peer: value})


def add_timers(timing: Timing, protocol: Protocol, processes: Sequence[Process]) -> list[list[FieldTimer]]:
    """Give the objects of a view their generated members, and return the timers of each process."""
    for name in filter(None, (HISTORY, ASSUMPTION, timing.failure)):
        vars(protocol)[name] = partial(_call, timing, "", name, protocol)
    timers = []
    for process in processes:
        own = timing.of(process.id.cluster)
        vars(process).update({alias: protocol.parameters[name] for alias, name in timing.bindings().items()})
        for name in (START, START_ENTRY, SETTLE, RESTART, *(field.expiry for field in own)):
            vars(process)[name] = partial(_call, timing, process.id.cluster, name, process)
        places = [(field, peer) for field in own for peer in _list_peers(field, processes)]
        timers.append([FieldTimer(timing, protocol, process, field, peer) for field, peer in places])
    return timers


def _list_peers(field: TimerField, processes: Sequence[Process]) -> list[Ref[Any] | None]:
    if field.peers is None:
        return [None]
    return [process.id for process in processes if isinstance(process, field.peers)]


def settle(timers: Sequence[FieldTimer]) -> ModelError | None:
    """End a step of the process that has these timers. Return the error for an invalid duration, if there is one."""
    fields = vars(timers[0].process)
    new = {place: place.read(place.field.name) for place in timers if type(place.read(place.field.name)) is Timer}
    shared = dict.fromkeys(timer for place, timer in new.items() if place.peer is None)
    started = {timer: fields[START](timer._duration) for timer in shared}
    for place, timer in new.items():
        place.write(started[timer] if place.peer is None else fields[START_ENTRY](timer._duration))
    fields[SETTLE]()
    for place, timer in new.items():
        if place.read(place.field.code) < 0:
            return ModelError(
                "timer-duration",
                f"{place.field.name} is started with the duration {timer._duration}",
                place=timer._place,
                because=f"a duration is from 1 to {MAX_DURATION:,}, and made of values within their declared ranges",
                instead="assign None for no wait, choose a larger unit, or widen the range",
            )
    return None
