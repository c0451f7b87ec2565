"""Search for a decision by the processes that survive a crash."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterator
from enum import Enum
from functools import partial

from ....models.language.decorators import CostRole
from ...semantics import Envelope, Kind, Outcome, State, System
from .lockstep import RoundSearch, RunPrefix
from .lower_bound import LatencyBound
from .roles import ProcessStatus
from .stages import Stage

QUICK_SEARCH_STATES = 400
"""State limit for the searches that precede the unreachability check."""

MAX_STATES = 2000


class RecoveryOutcome(Enum):
    """Reachability of a decision from a state."""

    DECIDES = "a run leads to a decision"
    BLOCKED = "no run does"
    UNKNOWN = "no run was found, nor a proof that there is none"


class RecoverySearch:
    """Search over the live processes of a stage, allowing timeouts and client retries.

    `usual` is the system restricted to the actions seen in earlier decisions. It is tried first.
    """

    def __init__(self, stage: Stage, usual: System) -> None:
        self._stage = stage
        self._system = stage.system
        self._working = [ref for ref in stage.system.refs if ref not in stage.down]
        self._usual, self._all = (
            RoundSearch(system, stage.parts, stage.symmetry, stage.down, False) for system in (usual, stage.system)
        )
        self._deciding: set[Hashable] = set()

    def classify(self, state: State) -> RecoveryOutcome:
        """Classify a state. Synchronous runs find most decisions quickly, but cannot rule one out."""
        if self._finds(state, self._usual, QUICK_SEARCH_STATES) or self._finds(state, self._all, QUICK_SEARCH_STATES):
            return RecoveryOutcome.DECIDES
        if self._is_unreachable(state):
            return RecoveryOutcome.BLOCKED
        return (
            RecoveryOutcome.DECIDES
            if self._finds(state, self._all, MAX_STATES)
            else self._search(state, self._expand_without_faults, MAX_STATES)
        )

    def _finds(self, state: State, lockstep: RoundSearch, limit: int) -> bool:
        return self._search(state, partial(self._expand_synchronously, lockstep), limit) is RecoveryOutcome.DECIDES

    def _search(self, start: State, expand: Callable[[State], Iterator[State]], limit: int) -> RecoveryOutcome:
        """Search breadth first for a decision, or for a state already known to lead to one."""
        queue: list[tuple[State, tuple[Hashable, ...]]] = [(start, (self._project(start),))]
        if self._decides(*queue[0]):
            return RecoveryOutcome.DECIDES
        seen = {queue[0][1][0]}
        for state, path in queue:
            for after in expand(state):
                if (known := self._project(after)) not in seen:
                    seen.add(known)
                    queue.append((after, (*path, known)))
                    if self._decides(*queue[-1]):
                        return RecoveryOutcome.DECIDES
            if len(seen) > limit:
                return RecoveryOutcome.UNKNOWN
        return RecoveryOutcome.BLOCKED

    def _decides(self, state: State, path: tuple[Hashable, ...]) -> bool:
        """Return whether `state` is known to lead to a decision, and cache its path if so."""
        if is_decided := path[-1] in self._deciding or self._knows(self._stage.parts.in_state(state)):
            self._deciding.update(path)
        return is_decided

    def _knows(self, holds: ProcessStatus) -> bool:
        part = CostRole.DECISION if self._stage.parts.learners else CostRole.ANSWER
        return any(holds(part, ref) for ref in self._working)

    def _project(self, state: State) -> Hashable:
        """Keep only the survivors' fields and incoming messages, unless an assumption could read the rest."""
        if self._system.shape.assumptions:
            return state
        fields = tuple(state.processes[self._system.number(ref)] for ref in self._working)
        # A signed message can be heard although its receiver is down.
        return fields, state.network if self._system.shape.hears else self._list_incoming(state)

    def _list_incoming(self, state: State) -> tuple[Envelope, ...]:
        return tuple(
            e for e in self._system.network_semantics.contents(state.network) if e.target not in self._stage.down
        )

    def _expand_synchronously(self, lockstep: RoundSearch, state: State) -> Iterator[State]:
        for point in lockstep.expand(RunPrefix(state, self._list_incoming(state))):
            yield lockstep.settle(point).state

    def _expand_without_faults(self, state: State) -> Iterator[State]:
        for step, tried in self._system.successors(state):
            is_theirs = step.kind in (Kind.ACTION, Kind.RECEIVE) and step.process not in self._stage.down
            if is_theirs and step.crash is None and isinstance(tried, Outcome):
                yield tried.state

    def _is_unreachable(self, state: State) -> bool:
        stage = self._stage
        return LatencyBound(self._system, stage.parts, state, (), self._working, stage.down, False).is_unreachable(
            self._knows
        )
