"""Synchronous runs, in which every message takes exactly one round."""

from __future__ import annotations

import heapq
from collections.abc import Callable, Collection, Iterable, Iterator
from dataclasses import dataclass, field, replace
from itertools import count, takewhile
from typing import Any

from ....models.language import Ref
from ....models.language.decorators import CostRole
from ....traces import Moment
from ...semantics import Envelope, Kind, Outcome, State, Step, System
from ...semantics.inbox import Inbox, audible
from .roles import RequestRoles
from .symmetry import ProcessSymmetry

MAX_ROUNDS = 40
"""A protocol still sending after this many rounds is assumed never to stop."""


@dataclass(frozen=True)
class RunPrefix:
    """A partial run: its state, the messages `waiting` for the next round, and the process `asked` by the client.

    `acts` counts spontaneous actions. `moments` holds the steps since the prefix `before`. `unheard` has the messages
    that were first sent in the current round, which no `heard` guard may count yet.
    """

    state: State
    waiting: tuple[Envelope, ...] = ()
    asked: Ref[Any] | None = None
    rounds: int = 0
    acts: int = 0
    sent: int = 0
    moments: tuple[Moment, ...] = ()
    before: RunPrefix | None = field(default=None, repr=False)
    unheard: frozenset[Envelope] = frozenset()

    def run(self) -> tuple[Moment, ...]:
        """Return all steps from the start."""
        return (*(self.before.run() if self.before else ()), *self.moments)

    def extend(self, moments: Iterable[Moment], state: State, waiting: tuple[Envelope, ...], rounds: int) -> RunPrefix:
        """Return this prefix extended by `moments`."""
        taken = tuple(moments)
        sent = self.sent + sum(len(moment.sent) for moment in taken)
        return RunPrefix(state, waiting, self.asked, self.rounds + rounds, self.acts + 1 - rounds, sent, taken, self)


Goal = Callable[[RunPrefix], bool]


class RoundSearch:
    """Search over the synchronous runs of a system in which the processes in `down` have crashed.

    Each round delivers all pending messages, then lets processes act. An action directed at one peer is taken for every
    peer where possible. Several processes may take the same action together.
    """

    def __init__(
        self,
        system: System,
        parts: RequestRoles,
        symmetry: ProcessSymmetry,
        down: frozenset[Ref[Any]],
        failure_free: bool,
    ) -> None:
        self._system = system
        self._parts = parts
        self._alike = symmetry
        self._down = down
        self._failure_free = failure_free

    def reach(self, start: RunPrefix, goal: Goal, rounds: int, limit: int) -> RunPrefix | None:
        """Find a run to `goal` within `rounds`, minimising spontaneous actions and then messages.

        Return None if there is none among the first `limit` prefixes.
        """
        number = count()
        queue = [(0, 0, 0, next(number), start)]
        seen: dict[Any, int] = {}
        while queue and len(seen) < limit:
            *_, point = heapq.heappop(queue)
            if goal(point):
                return point
            known = (point.state, point.waiting, point.asked, point.unheard)
            if point.rounds < seen.get(known, rounds + 1):
                seen[known] = point.rounds
                for after in self.expand(point):
                    if after.rounds <= rounds:
                        heapq.heappush(queue, (after.acts, after.sent, after.rounds, next(number), after))
        return None

    def expand(self, point: RunPrefix) -> Iterator[RunPrefix]:
        """Yield the extensions by one round of deliveries or one spontaneous action."""
        if point.waiting or point.unheard:
            yield self.deliver_round(point)
        yield from self._expand_actions(point)

    def deliver_round(self, point: RunPrefix) -> RunPrefix:
        """Deliver all deliverable pending messages."""
        state, shapes = point.state, self._system.shape.shapes
        left = [
            waiting for waiting in point.waiting if type(waiting.message) in shapes[waiting.target.cluster].handlers
        ]
        moments, before = list[Moment](), -1
        while len(moments) > before:
            before = len(moments)
            for envelope in tuple(left):
                number = self._system.number(envelope.target)
                step = self._system.moves.delivery_step(number, envelope)
                moment = self._try_step(state, step, self._list_new(point.state, moments))
                if moment is not None and moment.state is not None:
                    state = moment.state
                    moments.append(moment)
                    left.remove(envelope)
        after = point.extend(moments, state, self._filter_pending(state, (*left, *_sent(moments))), 1)
        return replace(after, unheard=self._list_new(point.state, moments))

    def settle(self, point: RunPrefix) -> RunPrefix:
        """Deliver messages until the system is quiescent."""
        while point.rounds < MAX_ROUNDS and (after := self.deliver_round(point)).moments:
            point = after
        return replace(point, unheard=frozenset())

    def _list_new(self, state: State, moments: Iterable[Moment]) -> frozenset[Envelope]:
        """Return the messages that some steps from `state` add to those that can be heard."""
        return frozenset(_sent(moments)) - self._system.under_way(state) if self._system.shape.hears else frozenset()

    def _passes_guards(self, state: State, step: Step, unheard: Collection[Envelope]) -> bool:
        """Return whether an enabled step stays enabled without the `unheard` messages."""
        if not (self._system.shape.hears and unheard and step.process):
            return True
        inbox = Inbox(audible(self._system.under_way(state).difference(unheard), step.process))
        number = self._system.number(step.process)
        return self._system.moves.execute(step, number, state.processes[number], inbox=inbox) is not None

    def _filter_pending(self, state: State, envelopes: Iterable[Envelope]) -> tuple[Envelope, ...]:
        """Return the distinct `envelopes` that are in flight to a live process."""
        in_flight = self._system.under_way(state)
        return tuple(e for e in dict.fromkeys(envelopes) if e in in_flight and e.target not in self._down)

    def _try_step(self, state: State, step: Step, unheard: Collection[Envelope]) -> Moment | None:
        tried = self._system.take(state, step)
        if isinstance(tried, Outcome) and self._passes_guards(state, step, unheard):
            return Moment(step, tried.sent, tried.state)
        return None

    def _expand_actions(self, point: RunPrefix) -> Iterator[RunPrefix]:
        steps = [s for s in self._list_enabled_actions(point.state) if self._allows(point, s)]
        steps = [s for s in steps if self._passes_guards(point.state, s, point.unheard)]
        for group in self._group_by_process(point, steps):
            together = self._take_all(point, group)
            yield from [together] if len(together.moments) > 1 else (self._take_all(point, [step]) for step in group)
        own = (step for step in steps if not self._parts.is_part(CostRole.REQUEST, step))
        for group in _group_steps(own, lambda step: step.name):
            if len({step.process for step in group}) > 1:
                yield self._take_all(point, group)

    def _allows(self, point: RunPrefix, step: Step) -> bool:
        return self._parts.allows(step, () if point.asked else self._parts.askable, self._failure_free)

    def _group_by_process(self, point: RunPrefix, steps: list[Step]) -> Iterable[list[Step]]:
        """Group each process's actions, skipping symmetric processes."""
        different = self._alike.pick_representatives(point.state, dict.fromkeys(s.process for s in steps if s.process))
        own = (step for step in steps if step.process is None or step.process in different)
        return _group_steps(own, lambda step: (step.process, step.name))

    def _list_enabled_actions(self, state: State) -> Iterator[Step]:
        own = takewhile(lambda attempt: attempt[0].kind is Kind.ACTION, self._system.attempts(state))
        for step, tried in own:
            if isinstance(tried, Outcome) and step.process not in self._down and step.crash is None:
                yield step

    def _take_all(self, point: RunPrefix, steps: list[Step]) -> RunPrefix:
        """Take the steps in order, skipping any that an earlier one disabled."""
        state, moments = point.state, list[Moment]()
        for step in steps:
            moment = self._try_step(state, step, point.unheard | self._list_new(point.state, moments))
            if moment is not None and moment.state is not None:
                state = moment.state
                moments.append(moment)
        after = point.extend(moments, state, self._filter_pending(state, (*point.waiting, *_sent(moments))), 0)
        asked = next((step.process for step in steps if self._parts.is_part(CostRole.REQUEST, step)), point.asked)
        # An action that waits for messages is a reaction to them, like a handler.
        is_reaction = self._system.shape.hears and not self._passes_guards(
            point.state, steps[0], self._system.under_way(point.state)
        )
        unheard = point.unheard | self._list_new(point.state, moments)
        return replace(after, asked=asked, acts=after.acts - is_reaction, unheard=unheard)


def _group_steps(steps: Iterable[Step], by: Callable[[Step], Any]) -> Iterable[list[Step]]:
    """Group steps by a key and by their arguments other than process identities."""
    groups: dict[Any, list[Step]] = {}
    for step in steps:
        groups.setdefault((by(step), *(a for a in step.arguments if not isinstance(a, Ref))), []).append(step)
    return groups.values()


def _sent(moments: Iterable[Moment]) -> Iterator[Envelope]:
    return (envelope for moment in moments for envelope in moment.sent)
