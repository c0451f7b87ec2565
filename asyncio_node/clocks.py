"""Replacements for the clocks of `time` and `datetime`."""

from __future__ import annotations

import copyreg
import datetime
import math
import time
from collections.abc import Callable
from typing import Any

from .loop import START_TIME, Loop

EPOCH = 1_700_000_000
"""The wall clock of every node when the cluster starts."""

_WALL_CLOCKS = (time.CLOCK_REALTIME, getattr(time, "CLOCK_TAI", None))
_CPU_CLOCKS = (time.CLOCK_PROCESS_CPUTIME_ID, time.CLOCK_THREAD_CPUTIME_ID)


class Clocks:
    """The clocks of a node that has started `elapsed` seconds after the cluster. No two readings are equal.

    `on_wall` is called for each reading of the wall clock. `last_wall` is the latest, which a restart must not undo.
    """

    def __init__(self, loop: Loop, on_wall: Callable[[], None]) -> None:
        self.elapsed = 0.0
        self._loop = loop
        self._on_wall = on_wall
        self.last_wall = 0.0

    def _read_wall_ns(self) -> int:
        self._on_wall()
        return EPOCH * 10**9 + round((self.elapsed + self._loop.time() - START_TIME) * 1e9)

    def _read_wall(self) -> float:
        now = self._read_wall_ns() / 1e9
        if self._loop.job_seconds:  # a job that has slept is ahead of the loop
            return now
        self.last_wall = max(now, math.nextafter(self.last_wall, math.inf))
        return self.last_wall

    def list_functions(self) -> dict[str, Any]:
        """Return the replacements for the members of `time`."""
        monotonic, wall = self._loop.time, self._read_wall
        real_clock, real_strftime, real_asctime = time.clock_gettime_ns, time.strftime, time.asctime

        def monotonic_ns() -> int:
            return round(monotonic() * 1e9)

        def clock_gettime_ns(clock: int) -> int:
            if clock in _CPU_CLOCKS:
                return real_clock(clock)
            return self._read_wall_ns() if clock in _WALL_CLOCKS else monotonic_ns()

        def clock_gettime(clock: int) -> float:
            return wall() if clock in _WALL_CLOCKS else clock_gettime_ns(clock) / 1e9

        def default_to_now(convert: Callable[[float], Any]) -> Callable[..., Any]:
            return lambda at=None: convert(wall() if at is None else at)

        functions: dict[str, Any] = {
            "sleep": self._loop.sleep,
            "monotonic": monotonic,
            "monotonic_ns": monotonic_ns,
            "perf_counter": monotonic,
            "perf_counter_ns": monotonic_ns,
            "time": wall,
            "time_ns": self._read_wall_ns,
            "clock_gettime": clock_gettime,
            "clock_gettime_ns": clock_gettime_ns,
            "gmtime": default_to_now(time.gmtime),
            "localtime": default_to_now(time.localtime),
            "ctime": default_to_now(time.ctime),
            "asctime": lambda at=None: real_asctime(at or time.localtime()),
            "strftime": lambda form, at=None: real_strftime(form, at or time.localtime()),
        }
        # Built-in functions do not bind to an instance if a class has them as attributes, and neither do these.
        return {name: staticmethod(function) for name, function in functions.items()}


def make_virtual_dates() -> dict[str, type]:
    """Return classes in place of `date` and `datetime`, whose C code reads the real clock."""
    real_date, real_datetime = datetime.date, datetime.datetime

    class Alike(type):
        def __instancecheck__(cls, instance: object) -> bool:
            return cls.__subclasscheck__(type(instance))

        def __subclasscheck__(cls, other: type) -> bool:
            return issubclass(other, cls.__bases__) if cls in (Date, DateTime) else super().__subclasscheck__(other)

    class Date(real_date, metaclass=Alike):  # type: ignore[misc, valid-type]  # the class that it replaces
        """`today` asks `time.time` only in a subclass."""

    class DateTime(real_datetime, metaclass=Alike):  # type: ignore[misc, valid-type]  # the class that it replaces
        @classmethod
        def now(cls, tz: Any = None) -> Any:
            return cls.fromtimestamp(time.time(), tz)

        @classmethod
        def utcnow(cls) -> Any:
            return cls.now(datetime.UTC).replace(tzinfo=None)

    # `datetime.date()` still returns the real class, which pickle can no longer find by its name.
    copyreg.pickle(real_date, lambda day: (Date, (day.year, day.month, day.day)))
    classes: dict[str, type] = {"date": Date, "datetime": DateTime}
    for name, cls in classes.items():
        cls.__name__, cls.__qualname__, cls.__module__ = name, name, "datetime"  # pickle looks it up by these
    return classes
