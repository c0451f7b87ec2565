"""Track the states that machine code leaves to the reference engine: remove the cause, or else report it."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import replace
from typing import NamedTuple

from .....models.language import ModelError
from .....models.language.diagnostics import Code, Diagnostic
from ....codegen.interfaces.packed_steps import FallbackRequired
from ....codegen.layout.room import MESSAGES, is_for_slots, more_slots, only_slots, without_slots
from ....codegen.layout.slots import SlotOverflow
from ....codegen.lower.kernel.sites import FallbackSite
from ....core import Options
from ....runtime.meter import note_room

SLOTS = 16
"""Initial number of message slots for a network that declares no capacity."""

FALLBACK_CODES = ("not-native", "no-layout", "no-llvm", "not-compiled", "uncompiled-retransmission")
"""Error codes that allow a fallback to the reference engine."""

MAX_LEVEL = 4
"""Highest level of a need, at which a value may exceed its domain by 15."""

MAX_LEVELS = 12
"""Sum of all levels from which the reference engine takes over. Each costs a compilation. Slots have no limit."""

REFERENCE_COST = 5_000
"""Number of states that machine code generates while the reference engine expands one."""

_UNKNOWN = FallbackSite("a value exceeds its representation")


class NeedsRoom(Exception):
    """A step overflowed its representation, and would not with these levels of `Room`."""

    def __init__(self, room: Mapping[str, int]) -> None:
        super().__init__("a value needs more room")
        self.room = room


class Attempt(NamedTuple):
    """The options and the number of message slots for one run, and whether it may ask for more room.

    A sharded search does not repeat its levels when it gets more slots, so its runs share their `fallbacks`.
    """

    options: Options
    slots: int
    may_restart: bool
    fallbacks: Counter[FallbackSite] | None = None

    def with_room(self, room: Mapping[str, int]) -> Attempt:
        """Return the next attempt."""
        may_restart = self.may_restart and sum(without_slots(room).values()) < MAX_LEVELS
        return self._replace(options=replace(self.options, room=room), may_restart=may_restart)


def with_enough_room[T](options: Options, run: Callable[[Attempt], T], slots: int = SLOTS) -> T:
    """Call `run` until it raises neither `SlotOverflow` nor `NeedsRoom`, with more slots or room each time.

    If the roomier model has no machine code, return to the previous one. A sharded search only gets more slots,
    which its checkpoints record, and goes on from the levels that it has.
    """
    attempt, earlier = Attempt(options, slots, not options.sharded, Counter() if options.sharded else None), None
    while True:
        room = attempt.options.room
        note_room(without_slots(room))
        try:
            return run(attempt)
        except SlotOverflow as overflow:
            if overflow.need:
                attempt = attempt.with_room(more_slots(room, overflow.need, overflow.slots, overflow.count))
            else:
                attempt = attempt._replace(slots=2 * attempt.slots)
        except NeedsRoom as need:
            attempt, earlier = attempt.with_room(need.room), room
        except ModelError as error:
            if error.code not in FALLBACK_CODES:
                raise
            if earlier is not None:
                attempt, earlier = attempt.with_room({**earlier, **only_slots(room)})._replace(may_restart=False), None
            elif attempt.may_restart and without_slots(options.room):  # that room was found at other bounds
                return with_enough_room(replace(options, room=only_slots(options.room)), run, slots)
            else:
                raise


class FallbackLog:
    """The fallbacks of one attempt. One that more room would prevent ends it, if that is allowed.

    `generated` returns the states so far. A long run that falls back rarely is cheaper to finish than to repeat.
    """

    def __init__(self, sites: Sequence[FallbackSite], attempt: Attempt) -> None:
        self._sites = (_UNKNOWN, *sites)
        self._attempt = attempt
        self._counts = Counter[FallbackSite]() if attempt.fallbacks is None else attempt.fallbacks
        self._unavoidable = set(self._counts)
        self.generated: Callable[[], int] = int

    def record(self, number: int, fails: bool = False) -> None:
        """Count a fallback, given the value of the cell at `SITE` and whether a step failed.

        Raises: `NeedsRoom`; `SlotOverflow`.
        """
        if fails and not self._attempt.options.go_on:
            return  # The search ends here, and only the reference engine can describe the error.
        site, room = self._sites[number], self._attempt.options.room
        if site.needs and is_for_slots(site.needs[0]):  # The reference engine's successor may have no encoding.
            raise SlotOverflow(site.slots, site.needs[0])
        self._counts[site] += 1
        levels = {need: room.get(need, 0) + 1 for need in site.needs if room.get(need, 0) < MAX_LEVEL}
        if not levels or not self._attempt.may_restart:
            self._unavoidable.add(site)
        elif (self._counts[site] + 10) * REFERENCE_COST > self.generated():
            raise SlotOverflow(self._attempt.slots) if MESSAGES in levels else NeedsRoom({**room, **levels})

    @contextmanager
    def growing_for_properties(self) -> Iterator[None]:
        """Ask for more room if a property overflows in the block. The reference engine cannot stand in for one."""
        try:
            yield
        except FallbackRequired as unsure:
            if unsure.site:
                self.generated = int
                self.record(unsure.site)
            raise

    @property
    def warnings(self) -> tuple[Diagnostic, ...]:
        """A warning for each line that caused fallbacks. It has no count, so that equal warnings merge."""
        return tuple(dict.fromkeys(self._describe(site) for site, _ in self._counts.most_common()))

    def _describe(self, site: FallbackSite) -> Diagnostic:
        kind = Code.ENGINE_FALLBACK if site in self._unavoidable else Code.RARE_FALLBACK
        text = f"the slower reference engine took some steps: {site.what}"
        if site.place:
            text += f", at {site.place}"
        return Diagnostic(text, kind, site.what, site.place)
