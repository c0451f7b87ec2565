"""Jobs side by side, each in a process of its own."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from multiprocessing.connection import wait
from types import TracebackType
from typing import Generic, NamedTuple, TypeVar

from ..search.forked import HEARTBEAT, Forked

T = TypeVar("T")

TIDYING = 5.0
"""Seconds in which what goes on beside the places may put away what it has started elsewhere."""


class _Lane(NamedTuple, Generic[T]):
    work: Forked[T]
    lost: T


class Lanes(Generic[T]):
    """So many places for work, each of which gives one thing; leaving the block ends all that goes on."""

    def __init__(self, count: int) -> None:
        self._count = count
        self._busy: dict[int, _Lane[T]] = {}
        self._beside: list[Forked[T]] = []

    @property
    def idle(self) -> list[int]:
        """The numbers of the places where nothing goes on."""
        return [number for number in range(self._count) if number not in self._busy]

    def begin(self, number: int, work: Callable[[], T], lost: T) -> None:
        """Begin some work at an idle place; `lost` is what it gives if the system ends it, for want of memory."""
        self._busy[number] = _Lane(Forked(lambda: iter([work()])), lost)

    def listen(self, work: Callable[[], Iterator[T]]) -> None:
        """Begin some work that takes no place, and gives any number of things."""
        self._beside.append(Forked(work))

    def finished(self, ends: float, heartbeat: Callable[[], None]) -> list[T]:
        """What those give that finish next, together; none if none does until `ends`, as `time.monotonic` tells it.

        `heartbeat` is called again and again. Errors: what it, and the work, raises.
        """
        given: list[T] = []
        while self._all and not given and time.monotonic() < ends:
            heartbeat()
            ready = wait([work.connection for work in self._all], HEARTBEAT)
            given = [self._taken(number) for number in [*self._busy] if self._busy[number].work.connection in ready]
            given += [each for work in [*self._beside] if work.connection in ready for each in self._heard(work)]
        return given

    @property
    def _all(self) -> list[Forked[T]]:
        return [*(lane.work for lane in self._busy.values()), *self._beside]

    def _heard(self, work: Forked[T]) -> tuple[T, ...]:
        with suppress(MemoryError):
            if given := work.take():
                return given
        self._beside.remove(work)
        work.end()
        return ()

    def interrupted(self, seconds: float) -> Iterator[T]:
        """Ask all work to come to an end, and give what it has to give within so many seconds."""
        for work in self._all:
            work.interrupt()
        ends = time.monotonic() + seconds
        while found := self.finished(ends, lambda: None):
            yield from found

    def _taken(self, number: int) -> T:
        work, lost = self._busy.pop(number)
        try:
            given = work.take()
        except MemoryError:
            given = None
        finally:
            work.end()
        return lost if given is None else given[0]

    def __enter__(self) -> Lanes[T]:
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, at: TracebackType | None) -> None:
        while self._busy:
            self._busy.popitem()[1].work.end()
        while self._beside:
            self._beside.pop().end(after=TIDYING)
