"""Find an execution on a `Fifo` that follows a counterexample of the unbounded network.

That counterexample leaves out the deliveries that it does not need, and may take the others in any order. A queue has
to deliver what is ahead first, which may be harmless at one moment and undo the violation at another. So a small search
chooses those moments, and stays as close to the counterexample as it can.
"""

from __future__ import annotations

import heapq
from collections import Counter, defaultdict
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from itertools import count, pairwise, product
from typing import NamedTuple

from ...traces import Moment, Trace
from ...traces.replaying.violations import ExpectedViolation
from ..core import is_send_only
from ..runtime.meter import STEP_SECONDS, charge
from ..semantics import Envelope, Kind, Outcome, PropertyFailed, State, Step, StepFailed, System
from ..semantics.local_transitions import Effect

MAX_STEPS = 3_000
"""The steps that are tried for one trace, besides `STEPS_PER_MOMENT` for each of its own."""

STEPS_PER_MOMENT = 20


class _Node(NamedTuple):
    """The steps taken on the `Fifo`, and the `position` of the next step of the trace."""

    moments: tuple[Moment, ...]
    position: int

    @property
    def state(self) -> State | None:
        return self.moments[-1].state if self.moments else None


def follow_on_queues(trace: Trace, system: System) -> Trace | None:
    """Return a trace of `system`, which has a `Fifo`, that ends in the same violation, or None if none is found."""
    moments = _Follower(trace, system).search()
    if not moments and (later := _with_late_sends(trace)).moments != trace.moments:
        moments = _Follower(later, system).search()
    return replace(trace, system=system, moments=moments, why=()) if moments else None


def _with_late_sends(trace: Trace) -> Trace:
    """Move each step that only sends as near as it can get to the delivery that needs it, once for each delivery.

    A search takes such steps at once, in an order of its own. The states of the result are not to be used.
    """
    system, moments = trace.system, trace.moments
    sends: dict[int, Moment] = {}
    for number, (before, moment) in enumerate(pairwise(moments), 1):
        is_whole = moment.step.process is not None and not moment.step.is_crash
        if is_whole and before.state and moment.state and is_send_only(before.state, moment.state):
            sends[number] = moment
    inserted = defaultdict[int, list[Moment]](list)

    def can_send(position: int, step: Step, envelope: Envelope) -> bool:
        state, process = moments[position - 1].state, system.number(envelope.source)
        assert state is not None
        effect = system.moves.attempt(step, process, state.processes[process])
        return isinstance(effect, Effect) and effect.fields == state.processes[process] and envelope in effect.sent

    def supply(envelope: Envelope | None, latest: int, before_send: int) -> None:
        """Insert a step that sends a message. It is earlier in the trace than `before_send`, so that chains end."""
        senders = [number for number, moment in sends.items() if number < before_send and envelope in moment.sent]
        for position, number in product(range(latest, 0, -1), senders):
            assert envelope is not None
            if can_send(position, sends[number].step, envelope):
                supply(sends[number].step.envelope, position, number)
                inserted[position].append(sends[number])
                return

    for number, moment in enumerate(moments):
        if number not in sends:
            supply(moment.step.envelope, number, number)
    moved = []
    for number, moment in enumerate(moments):
        moved += inserted[number]
        if number not in sends:
            moved.append(moment)
    return replace(trace, moments=tuple(moved))


class _Follower:
    def __init__(self, trace: Trace, system: System) -> None:
        self._trace, self._system = trace, system
        self._expected = ExpectedViolation(system, trace.kind, trace.violated)
        self._steps_left = MAX_STEPS + STEPS_PER_MOMENT * trace.length

    def search(self) -> tuple[Moment, ...]:
        """Try the executions with the fewest deviations first, and of those the one that has come furthest."""
        order, seen = count(), set[tuple[State | None, int]]()
        frontier = [(0, 0, next(order), _Node((), 0))]
        while frontier and self._steps_left > 0:
            deviations, _, _, node = heapq.heappop(frontier)
            if (node.state, node.position) in seen:
                continue
            seen.add((node.state, node.position))
            for cost, successor in self._successors(node):
                with suppress(PropertyFailed):  # another error is for a search of the `Fifo` to report
                    if successor.moments is not node.moments and self._is_violation(node, successor):
                        return successor.moments
                    if self._may_continue(successor):
                        heapq.heappush(frontier, (deviations + cost, -successor.position, next(order), successor))
        return ()

    def _may_continue(self, node: _Node) -> bool:
        return node.state is not None and node.position <= self._trace.length and self._system.within(node.state)

    def _is_violation(self, before: _Node, after: _Node) -> bool:
        if self._expected.only_at_end and after.position <= self._trace.length:
            return False
        last = after.moments[-1]
        return last.state is None or self._expected.occurs(before.state, last.step, last.state)

    def _successors(self, node: _Node) -> Iterator[tuple[int, _Node]]:
        """Yield each way to go on, with 1 if it is a deviation that the queues do not force."""
        wanted = self._trace.moments[node.position]
        taken = [moment for step in self._counterparts(node.state, wanted) for moment in self._take(node.state, step)]
        for moment in taken:
            yield 0, _Node((*node.moments, moment), node.position + 1)
        if node.state is None:
            return
        envelope, queues = wanted.step.envelope, node.state.network
        blocking = [queue[0] for queue in queues if not taken and envelope in queue[1:]]
        yield int(bool(taken or blocking)), _Node(node.moments, node.position + 1)
        for step in self._removals(node.state):
            for moment in self._take(node.state, step):
                is_forced = step.kind is Kind.RECEIVE and step.envelope in blocking
                yield int(not is_forced), _Node((*node.moments, moment), node.position)

    def _counterparts(self, state: State | None, wanted: Moment) -> list[Step]:
        """Return the steps that stand for one of the trace. A crash can keep only the end of a queue from leaving."""
        crash = wanted.step.crash
        if crash is None or state is None:
            return [wanted.step]
        sent, distances = Counter(wanted.sent), {}
        for step, tried in self._system.attempts(state):
            if step.crash and step._replace(crash=step.crash._replace(unsent=crash.unsent)) == wanted.step:
                own = Counter(tried.sent if isinstance(tried, Outcome) else ())
                distances[step] = (sent - own).total(), (own - sent).total()
        return sorted(distances, key=distances.__getitem__)

    def _removals(self, state: State) -> Iterator[Step]:
        """Yield the deliveries and losses."""
        system = self._system
        for envelope in system.deliverable(state):
            yield system.moves.delivery_step(system.number(envelope.target), envelope)
        for envelope, _ in system.network_semantics.losses(state.network):
            yield Step(Kind.LOSE, "lose", None, (), envelope)

    def _take(self, state: State | None, step: Step) -> Iterator[Moment]:
        """Yield the results of a step. A failure counts only if it is the one in which the trace ends."""
        if not self._system.takes(step.title):
            return
        self._steps_left -= 1
        charge(STEP_SECONDS)
        last = self._trace.moments[-1]
        for tried in self._system.results_of(state, step):
            if isinstance(tried, Outcome):
                yield Moment.of(step, tried)
            elif isinstance(tried, StepFailed) and last.state is None and self._expected.matches_failure(tried):
                yield Moment(step, (), None)
