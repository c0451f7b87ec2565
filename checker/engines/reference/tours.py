"""Coverage-guided test generation: a few short, violation-free walks that together cover a model."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from random import Random

from ....traces import Moment
from ...core import Options, Problem, Statistics, first_violation
from ...semantics import Outcome, State
from ...semantics.walks import advance, swarm_weights
from .coverage import CoverageTarget, CoverageTargets

MAX_IDLE_WALKS = 25
"""The number of consecutive walks without new coverage after which generation stops."""

Walk = tuple[Moment, ...]


class TourGenerator:
    """A generator of random walks of at most `steps` steps.

    A step that covers a new target takes priority. Otherwise steps are weighted by title, with new random weights for
    each walk. Violating steps are never taken, so states reachable only through them are not covered.
    """

    def __init__(self, problem: Problem, options: Options, steps: int, random: Random) -> None:
        self._problem = problem
        self._options = options
        self._steps = steps
        self._random = random
        self._statistics = Statistics()
        self.parts = CoverageTargets(problem.system)

    def tour(self, missing: set[CoverageTarget]) -> Iterator[tuple[Walk, frozenset[CoverageTarget]]]:
        """Yield walks that cover targets in `missing`, each with its full coverage, until progress stalls.

        Covered targets are removed from `missing`.
        """
        idle = 0
        while missing and idle < MAX_IDLE_WALKS:
            walk = self._walk(missing)
            new = self.coverage_of(walk) & missing
            idle = 0 if new else idle + 1
            if new:
                shorter = self._shrink(walk, new)
                missing -= new
                yield shorter, self.coverage_of(shorter)

    def coverage_of(self, walk: Walk) -> frozenset[CoverageTarget]:
        """Return the targets that a walk covers."""
        befores = (None, *(moment.state for moment in walk))
        return frozenset[CoverageTarget]().union(
            *(self.parts.covered_by(b, m.step) for b, m in zip(befores, walk, strict=False))
        )

    def _walk(self, missing: set[CoverageTarget]) -> Walk:
        walk: list[Moment] = []
        weights = swarm_weights(self._random, 8)
        wanted = set(missing)
        while len(walk) <= self._steps:
            self._options.limits.check(self._statistics)
            before = walk[-1].state if walk else None
            moment = self._next(before, wanted, weights)
            if moment is None:
                break
            wanted -= self.parts.covered_by(before, moment.step)
            walk.append(moment)
        return tuple(walk)

    def _next(self, before: State | None, wanted: set[CoverageTarget], weights: defaultdict[str, int]) -> Moment | None:
        """Choose a step that extends the walk, or return None if there is none."""
        tries = self._problem.system.attempts(before)
        choices = [Moment.of(step, tried) for step, tried in tries if isinstance(tried, Outcome)]
        # A driver can kill a process at a sync point, but has no hold on its send buffers.
        choices = [choice for choice in choices if not (choice.step.crash and choice.step.crash.unsent)]
        while choices:
            new = [moment for moment in choices if self.parts.covered_by(before, moment.step) & wanted] or choices
            moment = self._random.choices(new, [weights[choice.step.title] for choice in new])[0]
            if self._can_extend(before, moment):
                return moment
            choices.remove(moment)
        return None

    def _can_extend(self, before: State | None, moment: Moment) -> bool:
        """Return whether a step changes the state, satisfies the constraints and violates no property."""
        after = moment.state
        if after is None or after == before or first_violation(self._problem, before, moment.step, after):
            return False
        return self._problem.system.within(after)

    def _shrink(self, walk: Walk, wanted: frozenset[CoverageTarget]) -> Walk:
        """Remove the steps that are not needed to cover `wanted`, trying large chunks first."""
        size = len(walk)
        while size := size // 2:
            for first in range(len(walk) - size, 0, -size):
                shorter = self._replay([*walk[:first], *walk[first + size :]])
                if wanted <= self.coverage_of(shorter):
                    walk = shorter
        return walk

    def _replay(self, moments: Sequence[Moment]) -> Walk:
        """Replay the steps, skipping those that can no longer be taken."""
        walk: list[Moment] = []
        for moment in moments:
            before = walk[-1].state if walk else None
            outcome = advance(self._problem.system, before, moment.step)
            if outcome and self._can_extend(before, again := Moment.of(moment.step, outcome)):
                walk.append(again)
        return tuple(walk)
