"""The shrinking of a path that ends in a violation.

A deletion may change a later message, such as its term or its number. So a delivery stands for the message that the
same step now sends in its place, or else for the newest similar one that no other delivery stands for.
"""

from __future__ import annotations

from bisect import bisect_left
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from typing import Any, NamedTuple

from ....models.language.external import MAX_WAIT, NodePanicked
from ...core import Problem
from ...semantics import Kind, Step
from ...semantics.node_recovery import Silence
from .tables import Configuration, Tables

SIMPLER_ARGUMENTS = 3
"""The number of first choices that are tried in place of an action's arguments."""

ROUND_WAITS = [digit * 10**power for power in range(1, 6) for digit in (1, 2, 3, 5)]

Origin = tuple[int, int, int, str, int]
"""The item that sends a message, its sender, receiver and label, and the number of earlier ones that are alike."""


class _Item(NamedTuple):
    """A step of the original path, by its `position` there. `origin` is that of the message that it receives."""

    position: int
    event: int
    origin: Origin | None = None


def _widths(length: int) -> Iterator[int]:
    while (length := length // 2) > 2:
        yield length


class Shortener:
    """Edits of the `steps` to a violation of `name`, with tables of their own. It calls `poll` before each.

    If the violation is that the nodes do not recover, it has a `silence`, which is then that after the best steps.

    Raises: `ModelError` if the tables merge states that differ, or the node is not deterministic.
    """

    def __init__(
        self,
        problem: Problem,
        name: str,
        steps: Sequence[Step],
        poll: Callable[[], None],
        silence: Silence | None = None,
    ) -> None:
        self.silence = silence
        self._tables = tables = Tables(problem)
        self._name = name
        self.replies: dict[tuple[str, ...], bytes | NodePanicked] = {}
        """The reply to each history that it has run."""
        tables.nodes.transcript = self.replies
        self.best: list[_Item] = []
        self._poll: Callable[[], None] = lambda: None
        self.adopt([_Item(position, tables.event_of(step)) for position, step in enumerate(steps)])
        self._poll = poll

    @property
    def steps(self) -> list[Step]:
        """The best steps so far. There are none if the node has not repeated the violation."""
        return [self._tables.events[item.event].step for item in self.best]

    def is_confirmed(self) -> bool:
        """Return whether the node gives the same replies to its whole histories. The steps may rely on a rare one."""
        return self._tables.nodes.audit(list(self._tables.claims([item.event for item in self.best])))

    def run(self) -> None:
        """Delete and simplify steps while the violation remains."""
        self._tables.nodes.forget_slots()  # a draft of the trace may have used some
        self._delete_causes()
        self._delete_kinds()
        for width in _widths(len(self.best)):
            self._delete_blocks(width)
        length = None
        while len(self.best) != length:
            length = len(self.best)
            self._join_waits()
            self._delete_blocks(2)
            self._delete_blocks(1)
        self._simplify_arguments()
        self._round_waits()

    def _delete_kinds(self) -> None:
        """Delete all steps with one label, such as the messages that close connections."""
        events = self._tables.events
        for label in dict.fromkeys(events[item.event].label for item in self.best):
            self.adopt([item for item in self.best if events[item.event].label != label])

    def _delete_causes(self) -> None:
        """Delete blocks of faults, actions and waits, and with them their messages."""
        width = len(self._list_causes())
        while width > 1:
            width, at = (width + 1) // 2, 0
            while deleted := self._list_causes()[at : at + width]:
                if not self.adopt([item for item in self.best if item not in deleted]):
                    at += width

    def _list_causes(self) -> list[_Item]:
        return [item for item in self.best if not item.origin]

    def _delete_blocks(self, width: int) -> None:
        at = 0
        while at < len(self.best):
            if not self.adopt(self.best[:at] + self.best[at + width :]):
                at += max(1, width // 2)

    def _join_waits(self) -> None:
        """Move the time of each wait to the next one, or else to the previous one."""
        events = self._tables.events
        at = 0
        while at < len(waits := [item for item in self.best if events[item.event].parts]):
            neighbours = [*waits[at + 1 : at + 2], *waits[:at][-1:]]
            if not any(self._join(waits[at], neighbour) for neighbour in neighbours):
                at += 1

    def _join(self, moved: _Item, kept: _Item) -> bool:
        milliseconds = sum(self._tables.events[item.event].step.arguments[0] for item in (moved, kept))
        joined = kept._replace(event=self._tables.wait(min(milliseconds, MAX_WAIT)))
        return self.adopt([joined if item is kept else item for item in self.best if item is not moved])

    def _round_waits(self) -> None:
        """Replace each wait by a short and round one, which shows the duration that matters."""
        events = self._tables.events
        for item in [item for item in self.best if events[item.event].parts]:
            low, high = 0, bisect_left(ROUND_WAITS, events[item.event].step.arguments[0])
            while low < high:
                middle = (low + high) // 2
                if self._replace(item, self._tables.wait(ROUND_WAITS[middle])):
                    high = middle
                else:
                    low = middle + 1

    def _replace(self, item: _Item, event: int) -> bool:
        return self.adopt([old._replace(event=event) if old.position == item.position else old for old in self.best])

    def _simplify_arguments(self) -> None:
        """Give the actions low values, so that the trace needs low bounds."""
        tables = self._tables
        for item in list(self.best):
            given = tables.events[item.event]
            if given.step.kind is not Kind.ACTION or given.target < 0 or given.effect or not given.step.arguments:
                continue
            kinds = given.label, *map(type, given.step.arguments)
            for event in self._list_alike(given.target, kinds)[:SIMPLER_ARGUMENTS]:
                if event >= item.event or self._replace(item, event):
                    break

    def _list_alike(self, number: int, kinds: tuple[Any, ...]) -> list[int]:
        events = self._tables.events
        actions = self._tables.actions[number]
        return [event for event in actions if (events[event].label, *map(type, events[event].step.arguments)) == kinds]

    def adopt(self, items: Sequence[_Item]) -> bool:
        """Take the items that are possible. If they lead to the violation, keep them up to it and return True."""
        self._poll()
        tables = self._tables
        state, taken, sent = tables.first, list[_Item](), _Sent(tables)
        assert state is not None
        sent.note(-1, tables.first_messages)
        claimed = {item.origin for item in items}
        for item in items:
            given, event = tables.events[item.event], item.event
            is_delivery = given.step.kind is Kind.RECEIVE and not given.effect
            if is_delivery and item.origin in sent.by_origin:
                event = sent.by_origin[item.origin]
            elif is_delivery:
                if event not in sent.origins:
                    event = sent.newest.get((*given.envelope[:2], given.label), event)
                if item.origin and sent.origins.get(event) in claimed:
                    continue
            after, broken = tables.take(state, event)
            if self._name in broken or (after is not None and after != state):
                taken.append(_Item(item.position, event, sent.origins.get(event) if is_delivery else None))
                if self._name in broken or after is None:
                    self.best = taken
                    return True
                sent.note(item.position, tables.sent_by(state, event))
                state = after
        if taken and self._is_as_silent(state, sent):
            self.best = taken
            return True
        return False

    def _is_as_silent(self, state: Configuration, sent: _Sent) -> bool:
        if self.silence is None:
            return False
        silence = self._tables.find_silence(state, sent.origins)
        if silence is None or silence.is_violation != self.silence.is_violation:
            return False
        self.silence = silence
        return True


class _Sent:
    """The messages of one run, as the events that deliver them."""

    def __init__(self, tables: Tables) -> None:
        self._events = tables.events
        self.by_origin: dict[Origin | None, int] = {}
        self.origins: dict[int, Origin] = {}
        self.newest: dict[tuple[Any, ...], int] = {}

    def note(self, position: int, deliveries: Sequence[int]) -> None:
        """Add the messages of an item."""
        counts: Counter[tuple[int, int, str]] = Counter()
        for event in deliveries:
            given = self._events[event]
            kind = given.envelope.source, given.envelope.target, given.label
            origin = position, *kind, counts[kind]
            counts[kind] += 1
            self.by_origin[origin], self.origins[event], self.newest[kind] = event, origin, event
