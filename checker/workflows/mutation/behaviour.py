"""Compare the steps of an edited model with those of the original, in a sample of the original's states.

Any behaviour that an edit adds begins with a new step in a state that the original reaches. The edited classes are
the same objects, so states can be compared as they are.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterator
from contextlib import suppress
from itertools import islice
from random import Random
from typing import NamedTuple

from ....models.language import ModelError, Protocol
from ....traces.display.encoded_values import format_whole_step
from ....traces.display.model_values import show
from ....traces.stored.steps import encode_step
from ...core import Parameters
from ...semantics import Outcome, PropertyFailed, State, Step, System
from ...semantics.traversal import BreadthFirst
from ...strategies.vacuity.walks import list_initial_moments, take_walk

NEAREST_STATES = 300
"""The states that are taken in breadth-first order, so that the runs to early differences are shortest."""

FEW_STATES = 2_000
"""The states of an edited model that are searched for the messages of the original."""

WALKS = 30
"""The walks that add deeper states, at the given bounds and again at wider ones."""


class Difference(NamedTuple):
    """A `run` whose last step the original cannot take, if one was found, and whether the edit `removes` a step.

    `ends_early` names a message that only the original can send, if all states of the edited model were visited.
    """

    run: tuple[str, ...] = ()
    removes: bool = False
    ends_early: str = ""


class BehaviourSample:
    """States of the original each with its successors. They include those at some `wider` bounds of the check."""

    def __init__(self, protocol: Protocol, wider: Parameters) -> None:
        self._graphs = [_Graph(protocol)]
        if wider != protocol.parameters:
            with suppress(ModelError, PropertyFailed):  # the model need not support wider bounds
                self._graphs.append(_Graph(type(protocol)(**wider)))

    def compare(self) -> Difference:
        """Return how the model differs now that it has been edited."""
        removes = False
        for graph in self._graphs:
            try:
                difference = graph.compare()
            except ModelError, PropertyFailed:  # the edited model need not work at wider bounds
                continue
            if difference.run:
                with suppress(ModelError, PropertyFailed):  # that search goes beyond the sample
                    difference = difference._replace(ends_early=graph.describe_lost_message())
                return difference
            removes |= difference.removes
        return Difference(removes=removes)


class _Graph:
    def __init__(self, protocol: Protocol) -> None:
        self._protocol = protocol
        system, random = System(protocol), Random(0)
        self._successors: dict[State | None, set[State]] = {}
        self._messages: dict[object, None] = {}
        queue: deque[State | None] = deque([None])
        while queue and len(self._successors) < NEAREST_STATES:
            if (state := queue.popleft()) not in self._successors:
                queue += self._add(system, state)
        initial = list_initial_moments(system, NEAREST_STATES)
        for _ in range(WALKS if initial else 0):
            for moment in take_walk(system, random.choice(initial), random):
                if moment.state not in self._successors:
                    self._add(system, moment.state)

    def _add(self, system: System, state: State | None) -> list[State]:
        outcomes = [outcome for _, outcome in _steps(system, state)]
        successors = [outcome.state for outcome in outcomes]
        self._successors[state] = set(successors)
        self._messages |= dict.fromkeys(envelope.message for outcome in outcomes for envelope in outcome.sent)
        return successors

    def describe_lost_message(self) -> str:
        """Name a message that is no longer sent, if the edited model has few states and sends no new one."""
        system, sent = System(self._protocol), set[object]()

        def successors(state: State | None) -> Iterator[State | None]:
            for _, outcome in _steps(system, state):
                sent.update(envelope.message for envelope in outcome.sent)
                yield outcome.state

        visited = sum(1 for _ in islice(BreadthFirst[State | None]([None], successors), FEW_STATES))
        lost = [message for message in self._messages if message not in sent]
        if visited == FEW_STATES or not lost or not sent <= self._messages.keys():
            return ""
        return f"{show(lost[0])} is never sent"

    def compare(self) -> Difference:
        """Search the sampled states that the edited model reaches too, breadth-first."""
        system, removes = System(self._protocol), False
        runs: dict[State | None, tuple[Step, ...]] = {None: ()}
        queue: deque[State | None] = deque([None])
        while queue:
            state = queue.popleft()
            known, reached = self._successors[state], {state}
            for step, outcome in _steps(system, state):
                run, after = (*runs[state], step), outcome.state
                if after != state and after not in known:
                    return Difference(tuple(format_whole_step(encode_step(system, taken)) for taken in run[1:] or run))
                reached.add(after)
                if after in self._successors and after not in runs:
                    runs[after] = run
                    queue.append(after)
            removes |= not known <= reached
        return Difference(removes=removes)


def _steps(system: System, state: State | None) -> Iterator[tuple[Step, Outcome]]:
    for step, tried in system.attempts(state):
        if isinstance(tried, Outcome) and system.within(tried.state):
            yield step, tried
