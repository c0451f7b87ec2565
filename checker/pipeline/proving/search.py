"""Search for a reachable violation of a proof's invariants, raising only the bounds that the proof lifts.

It starts on the reference engine, and raises the lifted bounds together and one at a time. With `--any`, it also tries
smaller clusters. Unless the model is small, it then does the required searches of a default check. In a large proof it
starts at the first obligation that fails, so the steps that a candidate change alters come first.

The same search follows a successful default proof, for the invariants that it does not name. A small model then gets
the default check too, with its long walks.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import NamedTuple

from ....models.language import ModelError
from ....models.language.parameter_constraints import add_tied_bounds
from ....models.language.parameters import dependent_parameters, without_derived
from ...core import (
    Limits,
    ModelFailed,
    NotSymmetric,
    Options,
    Parameters,
    Problem,
    SearchResult,
    Stop,
    StopReason,
    Violation,
    reconstruct_trace,
    symmetry_of,
)
from ...core.counterexamples.keeping import keep_violation
from ...engines.reference.coverage import CoverageTarget
from ...engines.reference.sampling import Survey, survey
from ...parameters import ParameterRole
from ...runtime.deadline import Deadline
from ...semantics import PropertyEvaluator, System
from ...strategies.auto_bounds.conclusion import find_violated
from ...strategies.auto_bounds.driver import AutomaticCheck
from ...strategies.bounds import adjust
from ...strategies.bounds.facts import Bounds
from ...strategies.exhaustive import explore
from ...strategies.problem import CompiledProblem
from ...strategies.query import SearchQuery
from ...strategies.scheduler import Scheduler
from ...strategies.schedules import count_workers
from ...strategies.traces.shrinking import shrink_violation
from .goal import ProofGoal

WIDENINGS = (1, 2, 4, 8)
"""The amounts by which the surveys raise the bounds."""

SMALL_WIDENING = 2
"""A model is small, and needs no compiled search, if a survey is still exhaustive with the bounds this much higher."""

SEARCH_TRANSITIONS = 3000
"""The least number of transitions to try in the search above the bounds."""

GROWTH = 2
"""The largest number of members that the search above a proof's bounds adds to a group of any size."""

TRANSITIONS_PER_BOUND = 900
"""With a lower budget for each lifted bound, a large model gets fewer surveys, since each takes time to set up."""

TOGETHER = 4
"""The share of a survey that raises all bounds, relative to one that raises a single bound."""

SHORTEST_STATES = 5_000
"""The limit of the search for a shorter trace than a survey's."""

MAX_STATES = 5_000_000
"""The limit of the search if the proof lifts no bound."""

Evidence = Violation | ModelFailed | None
"""A reachable violation, a reachable step that raises, or neither."""


class RaisedSearch(NamedTuple):
    """The result of the search above a proof's bounds, each system that it surveyed, and what they covered."""

    found: Evidence
    surveys: Sequence[tuple[System, Survey]]
    covered: Collection[CoverageTarget]


@dataclass(frozen=True)
class ViolationSearch:
    """A search in two stages, each run at most once: surveys on the reference engine, then the native engine.

    `free` are the parameters that it may raise. It calls `heartbeat` regularly during the second stage.
    """

    goal: ProofGoal
    free: Collection[str]
    seconds: float
    seed: int
    threads: int | None
    heartbeat: Callable[[], None]
    stops: list[Stop] = field(default_factory=list, init=False)
    """The reasons that the second stage has done less than it should."""

    @property
    def quick(self) -> Evidence:
        """The result of the first stage."""
        return self._surveys[0]

    @cached_property
    def thorough(self) -> Evidence:
        """The result of both stages."""
        evidence, is_small = self._surveys
        evidence = evidence or self._in_smaller_clusters()
        if not evidence:
            groups = (ParameterRole.CLUSTER, ParameterRole.SYMBOLS)
            sizes = [name for name in self.free if self._bounds.roles.get(name) in groups]
            evidence = self.above(tuple(self.free), sizes, SEARCH_TRANSITIONS, is_small, branches=False).found
            if _is_overflow(evidence):  # it shows only that the model does not support those bounds
                evidence = None
        if evidence:
            return evidence
        if not is_small:
            return self._shrink(self._explore(walks_far=False))
        if self.goal.unnamed and self._bounds.raisable:  # no induction covers them beyond the bounds of the surveys
            return self._shrink(self._explore(walks_far=True))
        return None

    def _in_smaller_clusters(self) -> Violation | None:
        """Survey each cluster of any size at the sizes below the declared one, which the proof covers too."""
        bounds = self._bounds
        for name in (cluster.name for cluster in self.goal.plain.program.clusters if cluster.name in self.free):
            for size in range(1, bounds.declared[name]):
                with suppress(ModelError):  # the model may reject the size, or have no initial state at it
                    parameters = self.goal.plain.protocol.with_parameters(**{name: size}).parameters
                    evidence, _ = self._survey(self._query.problem_at(parameters))
                    if isinstance(evidence, Violation):
                        return evidence
        return None

    def as_default_check(self) -> Evidence:
        """Return what a default check finds within the proof's scope. It adds long walks to the second stage."""
        is_small = self._surveys[1]
        if is_small or not self._bounds.raisable or self._is_checked:
            return None
        return self._explore(walks_far=True)

    def record(self, evidence: Evidence) -> None:
        """Make what that check has found the result of the search. It is shrunk only here, where a stop can keep it.

        The check may have run in a worker, so only this call keeps a later inference from repeating it.
        """
        vars(self)["_is_checked"] = True
        vars(self)["thorough"] = self._shrink(evidence)

    @cached_property
    def _is_checked(self) -> bool:
        """False until `record` has been called."""
        return False

    def _explore(self, walks_far: bool) -> Evidence:
        try:
            result = self._explore_automatically(walks_far) if self._bounds.raisable else self._explore_once()
        except ModelFailed as failed:
            return failed
        except ModelError as error:  # the explicit engines cannot enumerate everything that the solver can encode
            self.stops.append(Stop(error.what, StopReason.STATES))
            return None
        if result is not None and result.interrupted and not result.violations:
            raise KeyboardInterrupt
        return result.violation if result is not None else None

    def _shrink(self, evidence: Evidence) -> Evidence:
        if not isinstance(evidence, Violation) or evidence.found is None:
            return evidence
        keep_violation(evidence)
        if not self._bounds.raisable:  # its one search gives a shortest trace
            return evidence
        return shrink_violation(evidence, self._bounds.declared, self._query.options)

    def above(
        self, lifted: Sequence[str], sizes: Collection[str], budget: int, is_small: bool, *, branches: bool = True
    ) -> RaisedSearch:
        """Survey the model with the `lifted` parameters raised, in `budget` transitions. `sizes` are those of groups.

        Each is raised on its own as well as with the others, since a bug may need one bound to overtake another. A
        model `is_small` if the survey at its given parameters is exhaustive. `branches` is as in `survey`.
        """
        model = self.goal.plain
        given = self._bounds.declared
        own = without_derived(type(model.protocol), given)
        names = tuple(name for name in own if name in lifted and type(given[name]) is int)
        is_tight = not is_small and budget < TRANSITIONS_PER_BOUND * len(names)
        raises = list(_raises(names, is_tight))
        if is_tight:
            budget //= 2  # the other half pays for setting up the surveys
        shares = sum(share for _, _, share in raises)
        covered = set[CoverageTarget]()
        large = set[tuple[str, ...]]()
        surveys = list[tuple[System, Survey]]()
        tried = [given]
        for some, by, share in raises:
            allowed = budget * share // shares
            shares -= share
            if by == WIDENINGS[-1] and some in large:  # a few transitions would not get near such a bound
                continue
            parameters = self._raise({name: min(by, GROWTH) if name in sizes else by for name in some}, lifted)
            if parameters in tried or (compiled := self._problem_at(parameters)) is None:
                continue
            tried.append(parameters)
            self.heartbeat()
            traces_branches = branches and (not is_tight or some == names)
            surveyed = survey(compiled.problem, allowed, covered, branches=traces_branches)
            if evidence := self._evidence(compiled, surveyed):
                return RaisedSearch(self._at_lower_bounds(evidence, parameters), surveys, covered)
            surveys.append((compiled.problem.system, surveyed))
            budget -= surveyed.tried
            if not surveyed.exhaustive:
                large.add(some)
        return RaisedSearch(None, surveys, covered)

    def _problem_at(self, parameters: Parameters) -> CompiledProblem | None:
        """Return the problem without analysing the program again, or None if its steps are too many to enumerate."""
        model = self.goal.plain
        try:
            system = System(type(model.protocol)(**parameters))
        except ModelError:
            return None
        problem = Problem(system, PropertyEvaluator(system, self.goal.searched), symmetry_of(system, wanted=False))
        return CompiledProblem(model.program, problem, ())

    def _raise(self, amounts: dict[str, int], lifted: Collection[str]) -> Parameters:
        """Raise as many of these parameters as the model allows, without changing one that the proof keeps.

        The other `lifted` parameters rise too, as far as a `@fits` method needs.
        """
        bounds = self._bounds
        wanted = {name: bounds.declared[name] + by for name, by in amounts.items()}
        model = type(self.goal.plain.protocol)
        raisable = [name for name in lifted if type(bounds.declared.get(name)) is int]

        def raise_tied(current: Parameters, changes: Parameters) -> Parameters:
            return adjust.update(bounds, current, add_tied_bounds(model, current, changes, raisable))

        if (raised := raise_tied(bounds.declared, wanted)) == bounds.declared:
            for name, value in wanted.items():
                raised = raise_tied(raised, {name: max(value, raised[name])})
        free = dependent_parameters(model, lifted)
        return (
            raised if all(name in free or raised[name] == bounds.declared[name] for name in raised) else bounds.declared
        )

    @cached_property
    def _query(self) -> SearchQuery:
        model = self.goal.plain
        options = Options(threads=self.threads, progress=lambda statistics: self.heartbeat())
        return SearchQuery(model.program, model.protocol, self.goal.searched, (), False, options)

    @cached_property
    def _bounds(self) -> Bounds:
        """The model's bounds, with those that the proof keeps treated as constants."""
        model = self.goal.plain
        bounds = Bounds.of(model.program, model.protocol)
        clusters = {cluster.name for cluster in model.program.clusters}

        def role(name: str) -> ParameterRole:
            if name not in self.free:
                return ParameterRole.RULE
            lifted = {ParameterRole.HARM: ParameterRole.FAULTS, ParameterRole.RULE: ParameterRole.BOUND}
            return ParameterRole.CLUSTER if name in clusters else lifted.get(bounds.roles[name], bounds.roles[name])

        rounds = bounds.rounds if bounds.rounds in self.free else None
        return replace(bounds, roles={name: role(name) for name in bounds.roles}, rounds=rounds)

    @cached_property
    def _surveys(self) -> tuple[Evidence, bool]:
        """The first finding at increasing bounds, and whether the model is small."""
        bounds = self._bounds
        previous = None
        for by in (0, *WIDENINGS):
            parameters = adjust.widen(bounds, by) if by else bounds.declared
            if parameters == previous:
                continue
            previous = parameters
            is_exhaustive = False
            with suppress(ModelError):  # as in `thorough`
                evidence, is_exhaustive = self._survey(self._query.problem_at(parameters))
                if evidence and not (by and _is_overflow(evidence)):
                    return self._at_lower_bounds(evidence, parameters), True
                is_exhaustive |= evidence is not None
            if not is_exhaustive:
                return None, by > SMALL_WIDENING
        return None, True

    def _at_lower_bounds(self, found: Evidence, parameters: Parameters) -> Evidence:
        """Undo each raise that a violation does not need, so that its parameters point to the cause."""
        if not isinstance(found, Violation):
            return found
        bounds = self._bounds
        for name in bounds.raisable:
            lower = adjust.update(bounds, parameters, {name: bounds.declared[name]})
            if lower not in (parameters, bounds.declared):
                again, _ = self._survey(self._query.problem_at(lower))
                if isinstance(again, Violation):
                    found = again
                    parameters = lower
        return found

    def _survey(self, compiled: CompiledProblem) -> tuple[Evidence, bool]:
        surveyed = survey(compiled.problem, branches=False)
        return self._evidence(compiled, surveyed), surveyed.exhaustive

    def _evidence(self, compiled: CompiledProblem, surveyed: Survey) -> Evidence:
        if (finding := surveyed.finding) is None:
            return None
        trace = reconstruct_trace(finding, compiled.problem)
        if finding.kind == "error":
            return ModelFailed(trace, finding.cause, finding.name)
        found = Violation(trace.violated, finding.kind, trace, shortest=False)
        keep_violation(found)
        with suppress(ModelFailed):
            again = compiled._replace(problem=compiled.problem.fresh_copy())
            shortest = explore("reference", again, Options(Limits(states=SHORTEST_STATES).begun())).violation
            if shortest and shortest.found:
                return shortest
        return found

    def _explore_once(self) -> SearchResult:
        limits = Limits(states=MAX_STATES, seconds=self.seconds).begun()
        query = self._query
        result = explore("auto", query.problem_at(self._bounds.declared), replace(query.options, limits=limits))
        if not result.exhaustive:
            self.stops.append(Stop(result.reason, result.stop_reason))
        return result

    def _explore_automatically(self, walks_far: bool) -> SearchResult | None:
        """Do the required runs of a check with automatic bounds, within the time limit."""
        options = Options(threads=self.threads)
        budget = Deadline.after(self.seconds)
        any_messages = set(self._bounds.on_messages) <= set(self.free)

        def run(symmetry: bool) -> SearchResult | None:
            query = replace(self._query, symmetry=symmetry, any_messages=any_messages)
            check = AutomaticCheck(query, self._bounds, self.seed, walks_far=walks_far)
            with Scheduler(count_workers(options)) as scheduler:
                log = check.run(scheduler, check.schedule(), budget)
            if log.stop.reason is StopReason.INTERRUPTED:
                raise KeyboardInterrupt
            if log.shortfall:
                self.stops.append(log.shortfall)
            return find_violated(log, query.ignored)

        try:
            return run(symmetry=True)
        except NotSymmetric:
            return run(symmetry=False)


def _is_overflow(found: Evidence) -> bool:
    """Return whether a literal range overflows. At raised bounds that is no evidence against a protocol."""
    return isinstance(found, ModelFailed) and found.is_overflow


def _raises(names: tuple[str, ...], is_tight: bool) -> Iterator[tuple[tuple[str, ...], int, int]]:
    """Yield the parameters to raise, the amount, and the share of the budget."""
    for by in WIDENINGS:
        if len(names) > 1 and (by == SMALL_WIDENING or not is_tight):
            yield from (((name,), by, 1) for name in names)
        if not is_tight or by in WIDENINGS[1:-1]:
            yield names, by, TOGETHER
