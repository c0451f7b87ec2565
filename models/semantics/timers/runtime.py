"""Timers on the objects that CPython runs a model on."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from typing import Any

from ...language import ModelError, Process, Protocol, Timer
from ...language.timers import MAX_DURATION
from .source import generated_code
from .timing import ASSUMPTION, HISTORY, RESTART, SETTLE, START, TimerField, Timing


def _call(timing: Timing, cluster: str, name: str, *arguments: object) -> Any:
    """Call a generated function by name. Unlike the function itself, a reference to this one can be pickled."""
    return generated_code(timing, cluster)[name](*arguments)


class FieldTimer(Timer):
    """The timer in one field of a view, as properties read it."""

    def __init__(self, timing: Timing, protocol: Protocol, process: Process, field: TimerField) -> None:
        self._call = partial(_call, timing, "")
        self._number = timing.fields.index(field)
        self.protocol, self.process, self.field, self.slot = protocol, process, field, field.slot
        self.also_outlasts: Callable[[FieldTimer, FieldTimer], bool] | None = None
        """A test for what the margins do not show."""

    def _outlasts(self, other: Timer) -> bool:
        assert isinstance(other, FieldTimer)
        has_margin = self._call(f"outlasts_{self._number}_{other._number}", self.protocol, self.process, other.process)
        return bool(has_margin) or (self.also_outlasts is not None and self.also_outlasts(self, other))

    def __repr__(self) -> str:
        return f"Timer({self._call(f'duration_{self._number}', self.process)})"


def add_timers(timing: Timing, protocol: Protocol, processes: Sequence[Process]) -> list[list[FieldTimer]]:
    """Give the objects of a view their generated members, and return the timers of each process."""
    for name in filter(None, (HISTORY, ASSUMPTION, timing.failure)):
        vars(protocol)[name] = partial(_call, timing, "", name, protocol)
    timers = []
    for process in processes:
        own = timing.of(process.id.cluster)
        vars(process).update({alias: protocol.parameters[name] for alias, name in timing.bindings().items()})
        for name in (START, SETTLE, RESTART, *(field.expiry for field in own)):
            vars(process)[name] = partial(_call, timing, process.id.cluster, name, process)
        timers.append([FieldTimer(timing, protocol, process, field) for field in own])
    return timers


def settle(timers: Sequence[FieldTimer]) -> ModelError | None:
    """End a step of the process that has these timers. Return the error for an invalid duration, if there is one."""
    fields = vars(timers[0].process)
    new = {
        field_timer.field: fields[field_timer.field.name]
        for field_timer in timers
        if type(fields[field_timer.field.name]) is Timer
    }
    started = {timer: fields[START](timer._duration) for timer in dict.fromkeys(new.values())}
    fields.update({field.name: started[timer] for field, timer in new.items()})
    fields[SETTLE]()
    for field, timer in new.items():
        if fields[field.code] < 0:
            return ModelError(
                "timer-duration",
                f"{field.name} is started with the duration {timer._duration}",
                place=timer._place,
                because=f"a duration is from 1 to {MAX_DURATION:,}, and made of values within their declared ranges",
                instead="assign None for no wait, choose a larger unit, or widen the range",
            )
    return None
