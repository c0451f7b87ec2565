"""The search for a stuck state on random walks at wider bounds."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import cycle
from random import Random
from typing import NamedTuple

from ....models.language import ModelError, Protocol
from ....models.language.recovery import RecoveryGoal
from ....models.semantics import PropertyFailed, System
from ....models.semantics.recovery import RecoveryChecker, RecoveryScope, Undecided
from ....traces import Trace
from ....traces.partial_replay import PartialReplayer
from ...core import COMPLETED, Limits, ModelFailed, Statistics, Stop, run_until_stopped
from ..traces.declared_clusters import replay_with_sizes
from .detector import Effort, StuckDetector
from .walks import list_initial_moments, take_walk

SLICE_WORK = 2_500
"""Steps at one set of wider bounds before the next has its turn."""

CHECK_EVERY = 8
"""The distance between the states of a walk that are checked."""

MAX_INITIAL_STATES = 1000

MAX_REFUTED = 8
"""The stuck states of a shrunk cluster that the declared one may refute, before only the declared one is sampled."""


class Sample(NamedTuple):
    """The trace to a stuck state if one was `found`, and the numbers of checked and undecided start states."""

    found: Trace | None = None
    states: int = 0
    undecided: int = 0
    is_short: bool = False
    stop: Stop = COMPLETED
    needed: frozenset[str] = frozenset()
    """The silent bounds without whose increase some state did not recover."""
    example: str = ""
    """An undecided state, as text."""


class Sampler:
    """Seeded walks on each of the `wider` protocols in turn. Some may have smaller clusters than the `declared` one."""

    def __init__(
        self,
        declared: Protocol,
        wider: Sequence[Protocol],
        goal: RecoveryGoal,
        scope: RecoveryScope,
        effort: Effort,
        limits: Limits,
        seed: int,
    ) -> None:
        self._declared, self._goal, self._scope = declared, goal, scope
        self._checkers: list[RecoveryChecker] = []
        for each in wider:
            # A process that a cluster lacks behaves like one that is down.
            missing = sum(size - each.parameters[name] for name, size in self._shrunk(each).items())
            own = replace(goal, down=max(0, goal.down - missing))
            with suppress(ModelError):  # an argument may have too many values at these bounds
                self._checkers.append(RecoveryChecker(System(each, scope.without), own, scope))
        self._name, self._effort, self._limits, self._random = goal.name, effort, limits, Random(seed)
        self._detector = StuckDetector()
        self._found: Trace | None = None
        self._refuted: Counter[RecoveryChecker] = Counter()
        self._is_short = False

    def run(self) -> Sample:
        """Walk until a state is stuck or the effort is spent. Raises: `ModelFailed` if the goal raises an error."""
        stop = run_until_stopped(self._sample)
        if self._detector.failure is not None:
            raise ModelFailed(self._found, self._detector.failure.cause, self._name)
        states = sum(each.applied for each in self._checkers)
        needed = frozenset(name for each in self._checkers for name in each.needed)
        detector = self._detector
        return Sample(self._found, states, len(detector.undecided), self._is_short, stop, needed, detector.example)

    def _sample(self) -> None:
        work = idle = 0
        for checker in cycle(self._checkers):
            if self._found or idle >= len(self._checkers):
                return
            if self._refuted[checker] >= MAX_REFUTED:
                idle += 1
                continue
            if self._effort.is_spent(work):
                self._is_short = work < self._effort.minimum
                return
            applied = checker.applied
            work += self._walk(checker)
            idle = idle + 1 if checker.applied == applied else 0

    def _walk(self, checker: RecoveryChecker) -> int:
        """Take walks for one slice of work, and return the work done."""
        system, is_stuck, first, steps = checker.system, self._detector.is_stuck, checker.work, 0
        initial = list_initial_moments(system, MAX_INITIAL_STATES)
        while initial and not self._found and checker.work - first + steps < SLICE_WORK:
            self._limits.time.check(Statistics())
            walk = take_walk(system, self._random.choice(initial), self._random)
            steps += len(walk)
            states = [moment.state for moment in walk if moment.state]
            if any(is_stuck(checker, state) for state in states[::-CHECK_EVERY]):
                length = next(number for number, state in enumerate(states) if is_stuck(checker, state))
                self._found = self._confirm(Trace(system, tuple(walk[: length + 1])))
                if self._found is None:
                    self._refuted[checker] += 1
                    break
        return checker.work - first + steps if initial else SLICE_WORK

    def _shrunk(self, protocol: Protocol) -> dict[str, int]:
        """Return the declared size of each cluster that is smaller in this protocol."""
        declared = self._declared.parameters
        return {name: declared[name] for name in protocol._clusters if protocol.parameters[name] < declared[name]}

    def _confirm(self, trace: Trace) -> Trace | None:
        """Return the run to a stuck state on the declared clusters, or None if they can recover after its steps."""
        sizes = self._shrunk(trace.system.protocol)
        if not sizes or self._detector.failure is not None:
            return trace
        declared = replay_with_sizes(trace, sizes, PartialReplayer.follow_to_end)
        if declared is None or (state := declared.moments[-1].state) is None:
            return trace
        try:
            stuck = RecoveryChecker(declared.system, self._goal, self._scope).find_stuck(state)
        except (Undecided, PropertyFailed):  # nothing refutes the stuck state
            return trace
        return declared if stuck is not None else None
