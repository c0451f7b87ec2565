"""Selection of the states in which crashes are injected.

A run that has used the last term cannot elect a leader, which is an artefact of the bound. Each step is therefore taken
in two systems: a narrow one that limits the runs, and a wide one with capacity for the recovery.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from ....traces import Moment
from ....traces.stored.steps import make_message_step
from ...semantics import Envelope, Kind, Outcome, State, Step, System
from .lockstep import RunPrefix
from .stages import Stage

_WITHOUT_FAULT = frozenset((Kind.INITIAL, Kind.ACTION, Kind.RECEIVE))


class _StatePair(NamedTuple):
    """Corresponding states and messages of both systems. Messages can differ, as a map over slots is longer."""

    narrow: State | None
    wide: RunPrefix | None
    envelopes: Mapping[Envelope, Envelope]


class CrashPoints:
    """The fault-free states of the `narrow` stage, translated to the `wide` system."""

    def __init__(self, narrow: Stage, wide: System) -> None:
        self._narrow = narrow
        self._wide = wide
        self._found = [_StatePair(None, None, {})]
        self._known: dict[State | None, _StatePair] = {}
        self._exhaustive = True

    def collect(self, run: Sequence[Moment], limit: int) -> tuple[list[RunPrefix], bool]:
        """Return all states of `run` plus the nearest others up to `limit`, and whether that is every state."""
        pair: _StatePair | None = self._found[0]
        for moment in run:
            pair = pair and self._take(pair, moment)
        for before, moment in self._expand_frontier():
            if len(self._known) >= limit:
                self._exhaustive = False
                break
            self._take(before, moment)
        return [found_pair.wide for found_pair in self._found if found_pair.wide], self._exhaustive

    def _expand_frontier(self) -> Iterator[tuple[_StatePair, Moment]]:
        """Yield steps to unvisited states, including from states added during iteration."""
        system = self._narrow.system
        for pair in self._found:
            attempts = system.initial() if pair.narrow is None else system.successors(pair.narrow)
            for step, tried in attempts:
                if (
                    isinstance(tried, Outcome)
                    and tried.state not in self._known
                    and self._is_fault_free(step, tried.state)
                ):
                    yield pair, Moment(step, tried.sent, tried.state)

    def _is_fault_free(self, step: Step, state: State) -> bool:
        is_fault = step.kind not in _WITHOUT_FAULT or step.crash or step.faulty or self._narrow.is_crash(step)
        return not is_fault and self._narrow.system.within(state)

    def _take(self, before: _StatePair, moment: Moment) -> _StatePair | None:
        """Take a step in both systems. Return None if they diverge."""
        step = moment.step
        if step.envelope is not None:
            step = make_message_step(self._wide, step.kind, before.envelopes[step.envelope])
        tried = self._wide.take(before.wide.state if before.wide else None, step)
        if not isinstance(tried, Outcome) or len(tried.sent) != len(moment.sent):
            self._exhaustive = False
            return None
        point = RunPrefix(tried.state, moments=(Moment(step, tried.sent, tried.state),), before=before.wide)
        sent = dict(zip(moment.sent, tried.sent, strict=True))
        return self._record(_StatePair(moment.state, point, {**before.envelopes, **sent}))

    def _record(self, pair: _StatePair) -> _StatePair:
        if self._known.setdefault(pair.narrow, pair) is pair:
            self._found.append(pair)
        return pair
