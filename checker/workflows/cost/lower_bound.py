"""Lower bounds on latency from a per-process over-approximation.

In each round, a process may take any actions and receive any message that could have been sent in an earlier round, any
number of times. This includes every real run, so a goal unreachable here by some round is unreachable in all runs.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator
from typing import Any

from ....models.language import Ref
from ....models.language.decorators import CostRole
from ....models.language.records import is_signed
from ...semantics import Envelope, Kind, State, System
from ...semantics.inbox import Inbox, audible
from ...semantics.local_transitions import Effect, LocalTransition
from ...semantics.state import Locals
from .roles import ProcessStatus, RequestRoles

MAX_DELIVERIES = 12_000
"""Work limit that keeps the analysis within seconds."""


class LatencyBound:
    """The local states reachable in each round, if only `asked` take requests and `down` have crashed."""

    def __init__(
        self,
        system: System,
        parts: RequestRoles,
        state: State,
        sent: Collection[Envelope],
        asked: Collection[Ref[Any]],
        down: Collection[Ref[Any]],
        failure_free: bool,
    ) -> None:
        self._system = system
        self._parts = parts
        self._asked = asked
        self._failure_free = failure_free
        live = [ref for ref in system.refs if ref not in down]
        self._fields = {ref: {state.processes[system.number(ref)]: None} for ref in live}
        self._inboxes: dict[Ref[Any], dict[Envelope, None]] = {ref: {} for ref in live}
        self._arrived: set[Envelope] = set()
        self._heard: dict[Ref[Any], Inbox] = {}
        self._arriving = [e for e in system.under_way(state) if self._matters(e) and e not in sent]
        self._sent = dict.fromkeys(sent)
        self._tried = 0

    def count_rounds(self, goal: Callable[[ProcessStatus], bool], limit: int) -> int:
        """Return the first round in which `goal` may hold, up to `limit`.

        At the work limit, return the current round, which is still a lower bound.
        """
        for number in range(limit):
            try:
                self._run_round()
            except _WorkLimitExceeded:
                return number
            if goal(self._may_know):
                return number
        return limit

    def is_unreachable(self, goal: Callable[[ProcessStatus], bool]) -> bool:
        """Return whether the analysis reaches a fixed point without `goal`."""
        size = 0
        while size < (size := self._size()) or self._arriving:
            try:
                self._run_round()
            except _WorkLimitExceeded:
                return False
            if goal(self._may_know):
                return False
        return True

    def _matters(self, envelope: Envelope) -> bool:
        """Return whether a message is new, and a live process can receive or hear it."""
        is_used = envelope.target in self._inboxes or (self._system.shape.hears and is_signed(type(envelope.message)))
        return is_used and envelope not in self._arrived

    def _size(self) -> int:
        return sum(map(len, self._fields.values()))

    def _may_know(self, part: CostRole, ref: Ref[Any]) -> bool:
        return any(self._parts.holds(part, ref, fields, self._heard.get(ref)) for fields in self._fields.get(ref, ()))

    def _run_round(self) -> None:
        arriving, sent, self._sent = self._arriving, self._sent, {}
        self._arrived.update(arriving)
        if self._system.shape.hears:
            self._heard = {ref: Inbox(audible(self._arrived, ref)) for ref in self._fields}
        for ref in self._fields:
            sent.update(dict.fromkeys(self._saturate(ref, [e for e in arriving if e.target == ref])))
        self._arriving = list(filter(self._matters, sent))

    def _saturate(self, ref: Ref[Any], new: list[Envelope]) -> Iterator[Envelope]:
        known, inbox = self._fields[ref], self._inboxes[ref]
        inbox.update(dict.fromkeys(new))
        # What a process now hears may enable the handler of an older message.
        queue = [(fields, [*inbox] if self._heard else new) for fields in known]
        while queue:
            fields, given = queue.pop()
            for effect in self._effects(ref, fields, given):
                yield from effect.sent
                if effect.fields not in known:
                    known[effect.fields] = None
                    queue.append((effect.fields, [*inbox]))

    def _effects(self, ref: Ref[Any], fields: Locals, given: list[Envelope]) -> Iterator[Effect]:
        moves, number = self._system.moves, self._system.number(ref)
        self._tried += len(given) + 1
        if self._tried > MAX_DELIVERIES:
            raise _WorkLimitExceeded
        heard = self._heard.get(ref)
        effects = [*moves.actions(number, fields, heard), *(moves.receipt(number, fields, e, heard) for e in given)]
        yield from (move[1] for move in effects if move and isinstance(move[1], Effect) and self._is_allowed(move))

    def _is_allowed(self, move: LocalTransition) -> bool:
        return move[0].kind is not Kind.ACTION or self._parts.allows(move[0], self._asked, self._failure_free)


class _WorkLimitExceeded(Exception):
    """The analysis exceeded `MAX_DELIVERIES`."""
