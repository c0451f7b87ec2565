"""Run two versions of a protocol in lockstep to find where they diverge."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from typing import Any, NamedTuple

from ....traces import Moment
from ...core import Limits, Progress, Statistics, symmetry_of
from ...definitions.parts import NO_RENAMES, Renames
from ...runtime.stop import Stop, run_until_stopped
from ...semantics import Cut, Outcome, State, Step, StepFailed, System, Tried
from ...semantics.steps import DUPLICATE
from ...semantics.timers.timing import HIDDEN
from .encoding import Encoder, fields_of
from .pair import Pair

StatePair = tuple[State | None, State | None]
"""Corresponding states of base and candidate; both None before an initial state is chosen."""


class Attempt(NamedTuple):
    """A step that a version attempts, and its outcome."""

    step: Step
    outcome: Tried | StepFailed

    @property
    def title(self) -> str:
        """The action, handler or fault. A duplicate delivery counts as the ordinary handler."""
        return self.step.title.replace(DUPLICATE, "")

    @property
    def moment(self) -> Moment:
        """The step as part of a trace; it has no state if the step was not taken."""
        if isinstance(self.outcome, Outcome):
            return Moment.of(self.step, self.outcome)
        return Moment(self.step, (), None)


class Edge(NamedTuple):
    """The predecessor of a state pair, and the step that each version took from it."""

    before: StatePair
    moments: tuple[Moment, Moment]


class Divergence(NamedTuple):
    """A step whose outcome differs between the versions. An attempt is None where the step is not enabled."""

    state: StatePair
    attempts: tuple[Attempt | None, Attempt | None]

    @property
    def title(self) -> str:
        """The action, handler or fault, as named by the first version that enables it."""
        return next(attempt.title for attempt in self.attempts if attempt)

    @property
    def is_pruned(self) -> bool:
        """True if a bound prunes the step in either version."""
        return any(isinstance(attempt.outcome, Cut) for attempt in self.attempts if attempt)


class Lockstep:
    """Breadth-first search of the synchronous product of two versions.

    `divergences` holds a shortest divergence for each action, handler and fault. `compared` names the steps that either
    version attempted. Symmetry reduction applies to the clusters and symbols in `merged`, never to those in
    `asymmetric`. `renames` has the candidate's names for those of the base.

    `losses` has divergences in which the base takes the step: for each title, one where the candidate does not, and one
    where it does something else.
    """

    def __init__(
        self,
        base: System,
        candidate: System,
        asymmetric: Iterable[str],
        limits: Limits,
        progress: Progress,
        renames: Renames = NO_RENAMES,
    ) -> None:
        self.systems = base, candidate
        self.encoders = Encoder(base, candidate, renames, {}), Encoder(candidate, base, {}, renames)
        # A field that only one version has can distinguish states that are symmetric in the other.
        merging = fields_of(base, {}) == fields_of(candidate, {})
        self._symmetries = [symmetry_of(system, asymmetric, merging) for system in self.systems]
        self._limits, self._progress = limits, progress
        self._parents: dict[StatePair, Edge] = {}
        self._visited: set[StatePair] = set()
        self._offered: set[StatePair] = set()
        names = (name for own in fields_of(candidate, {}).values() for name in own)
        self._shows_all_fields = merging and not any(name.startswith(HIDDEN) for name in names)
        self.merged = self._symmetries[0].names
        self.statistics = Statistics()
        self.divergences: dict[str, Divergence] = {}
        self.compared: set[str] = set()
        self.losses: dict[tuple[str, bool], Divergence] = {}

    def run(self) -> Stop:
        """Explore the product and return the reason for stopping early, if any."""
        return run_until_stopped(self._explore)

    @property
    def length(self) -> int:
        """The length up to which all common traces have been compared."""
        return max(0, self.statistics.depth - 1 - (not self.statistics.complete))

    def path_to(self, state: StatePair) -> Sequence[Edge]:
        """Return a shortest path to a state pair, starting with the choice of the initial state."""
        edges: list[Edge] = []
        while state in self._parents:
            edges.append(self._parents[state])
            state = edges[-1].before
        return edges[::-1]

    def _explore(self) -> None:
        level: list[StatePair] = [(None, None)]
        while level:
            self.statistics.depth += 1
            level = [after for number, state in enumerate(level) for after in self._expand(state, len(level) - number)]
        self.statistics.complete = True

    def _expand(self, state: StatePair, frontier: int) -> Iterator[StatePair]:
        """Yield the unvisited successors on which both versions agree."""
        self.statistics.frontier = frontier
        self._limits.check(self.statistics)
        self._progress(self.statistics)
        base, candidate = (self._attempts(version, state) for version in (0, 1))
        for name in dict.fromkeys((*base, *candidate)):
            yield from self._compare_step(Divergence(state, (base.get(name), candidate.get(name))))

    def _attempts(self, version: int, state: StatePair) -> dict[Any, Attempt]:
        """Return a version's attempts by encoded step, numbered because a message can be lost in several ways."""
        attempts: dict[Any, Attempt] = {}
        times = Counter[Any]()
        for step, outcome in self.systems[version].attempts(state[version]):
            name = self.encoders[version].step(step)
            times[name] += 1
            attempts[name, times[name]] = Attempt(step, outcome)
        return attempts

    def _compare_step(self, here: Divergence) -> Iterator[StatePair]:
        """Record a divergence, or yield the successor if it is new."""
        self.compared.update(attempt.title for attempt in here.attempts if attempt)
        base, candidate = here.attempts
        if base and candidate and self._is_repeated(base.outcome, candidate.outcome):
            return
        if not self._agree(*(attempt and attempt.outcome for attempt in here.attempts)):
            self._record(here)
        elif base and candidate and isinstance(base.outcome, Outcome):
            moments = base.moment, candidate.moment
            after = moments[0].state, moments[1].state
            if self._is_new(after):
                self._parents[after] = Edge(here.state, moments)
                yield from self._within(after)

    def _record(self, here: Divergence) -> None:
        """Keep the first divergence of each step, preferring one that no bound prunes."""
        base, candidate = (attempt and attempt.outcome for attempt in here.attempts)
        if isinstance(base, Outcome) and not isinstance(candidate, StepFailed):
            self.losses.setdefault((here.title, isinstance(candidate, Outcome)), here)
        known = self.divergences.get(here.title)
        if known is None or (known.is_pruned and not here.is_pruned):
            self.divergences[here.title] = here

    def _is_repeated(self, base: Tried | StepFailed, candidate: Tried | StepFailed) -> bool:
        """Return whether an earlier step has led to exactly these states. That spares encoding and permuting them."""
        if isinstance(base, Outcome) and isinstance(candidate, Outcome):
            return (base.state, candidate.state) in self._offered
        return False

    def _is_new(self, state: StatePair) -> bool:
        """Mark a state pair as visited, up to symmetry, and return whether it was new."""
        self._offered.add(state)
        base, candidate = state
        assert base is not None
        assert candidate is not None
        # Corresponding states with the same fields differ only in what the encoding leaves out.
        is_determined = self._shows_all_fields and not candidate.sent
        old, new = self._symmetries
        before = len(self._visited)
        self._visited.add((old.canonical(base), None if is_determined else new.canonical(candidate)))
        self.statistics.distinct = len(self._visited)
        return len(self._visited) > before

    def _within(self, state: StatePair) -> Iterator[StatePair]:
        """Yield the state pair unless a constraint excludes it."""
        if all(system.within(own) for system, own in zip(self.systems, state, strict=True) if own):
            yield state

    def _agree(self, base: Tried | StepFailed | None, candidate: Tried | StepFailed | None) -> bool:
        """Return whether both reach corresponding states, both fail, or neither has a successor in bounds."""
        if isinstance(base, Outcome) and isinstance(candidate, Outcome):
            return bool(self.encoders[0].state(base.state) == self.encoders[1].state(candidate.state))
        if isinstance(base, Outcome) or isinstance(candidate, Outcome):
            return False
        return isinstance(base, StepFailed) == isinstance(candidate, StepFailed)


def start_lockstep(pair: Pair, limits: Limits, progress: Progress) -> Lockstep | None:
    """Return the search of both versions, or None if one has external processes."""
    base, candidate = pair.base, pair.candidate
    if not (base.system and candidate.system and base.definitions.program and candidate.definitions.program):
        return None
    asymmetric = base.definitions.program.asymmetric | candidate.definitions.program.asymmetric
    return Lockstep(base.system, candidate.system, asymmetric, limits, progress, pair.renames)
