"""Bounded model checking: search the runs within the types, and then those that exceed a possible limit of the design.

A semaphore's `Range(0, "permits")` prunes the very step that is its bug. So the solver is asked whether a run of the
given depth has such a step. If one has, the types get room, and more of it until no run is pruned. Room that is not
needed only costs time, so every doubt means that a run is pruned.
"""

from __future__ import annotations

import time
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import replace
from functools import partial

from ....models.language import ModelError, Protocol
from ....models.language.diagnostics import Diagnostic
from ...core import Doubt, FinishedRun, ModelFailed, Progress, Result, SearchResult, Stop, StopReason
from ...core.results.excess import warn_beyond
from ...core.results.verdict import restate
from ...engines.symbolic.search import BmcSearch
from ...loading.excess import ROOMS, with_excess
from ...semantics import PropertyEvaluator, System
from ...strategies.problem import CompiledProblem, compile_problem
from ..checks.real_time import without_impossible
from ..diagnosis.literals import list_literals
from ..planning.phases import CheckLog
from ..results.building import build_result
from .goal import ProofModel
from .pruned_steps import list_capacities, list_doubtful, search_pruned_steps, search_with_needed_keys, with_limits
from .search import Evidence

CAPACITY_ROOM = 4
"""The most room beyond the capacity of a network. The solver cannot be asked whether that suffices."""


class BoundedCheck:
    """The searches of `bmc`, which share its time limit."""

    def __init__(self, protocol: Protocol, depth: int, seconds: float | None, seed: int, progress: Progress) -> None:
        self._protocol = protocol
        self._depth = depth
        self._seconds = seconds
        self._seed = seed
        self._progress = progress
        self._spent = 0.0
        self._stop = Stop()
        """The reason that a search has ended before its depth. None follows it."""
        self._beyond: SearchResult | None = None
        """The result of the latest search with room."""
        self._gaps: dict[str, str] = {}
        """The parameters beyond which some steps stay unchecked, with the reason."""

    def run(self, properties: Iterable[str] | None) -> Result:
        """Return the result. Raises: as `quorate.checker.bmc`."""
        compiled = compile_problem(self._protocol, properties)
        result = self._search(compiled)
        if not result.violations and not result.interrupted:
            result = self._add_pruned_steps(compiled, result)
        return build_result(type(self._protocol), CheckLog(result, literals=list_literals(compiled.program, result)))

    def _add_pruned_steps(self, compiled: CompiledProblem, within: SearchResult) -> SearchResult:
        model = ProofModel(self._protocol, compiled.program)
        properties = tuple(declared.name for declared in compiled.problem.evaluator.properties)
        doubtful = list_doubtful(model.program)
        if self._stop:  # many models have a count of processes, which is no cause for a warning
            self._gaps = dict.fromkeys(doubtful - self._protocol._clusters.keys(), "the search did not get to them")
            return replace(within, warnings=(*within.warnings, *self._warn(doubtful)))
        search = partial(self._search_beyond, model)
        violation, warnings = search_pruned_steps(model, doubtful, properties, search, self._warn)
        result = within
        if violation is not None:
            assert self._beyond is not None
            result = self._beyond
        elif self._stop:
            reason = f"no violation within {self._depth} steps and the types; beyond the types, {self._stop}"
            result = restate(within, [Doubt(reason, self._stop.reason), *within.doubts])
        return replace(result, warnings=(*result.warnings, *warnings), elapsed_seconds=self._spent)

    def _search_beyond(self, model: ProofModel, names: Collection[str], properties: tuple[str, ...]) -> Evidence:
        """Search with more and more room beyond these parameters, until no run needs more."""
        capacities = list_capacities(model.program).intersection(names)
        try:
            if not names or not (capacities or self._is_pruned(model, names)):
                return None
            for room in ROOMS:
                amounts = dict.fromkeys(names, room) | dict.fromkeys(capacities, min(room, CAPACITY_ROOM))
                search = partial(self._search_with_room, amounts, properties)
                if found := search_with_needed_keys(self._protocol, names, search):
                    return found
                if capacities and room < CAPACITY_ROOM:
                    continue
                if not self._is_pruned(ProofModel.compile(with_excess(self._protocol, amounts)), names):
                    self._gaps |= dict.fromkeys(capacities, f"they were checked only up to {CAPACITY_ROOM} beyond it")
                    return None
            self._gaps |= dict.fromkeys(names, f"some stay unchecked even with room for {ROOMS[-1]} more")
        except ModelError as error:
            self._gaps |= dict.fromkeys(names, error.what)
        return None

    def _search_with_room(
        self, amounts: Mapping[str, int], properties: tuple[str, ...], keys: Collection[str]
    ) -> Evidence:
        if self._stop:
            return None
        try:
            self._beyond = self._search(compile_problem(with_excess(self._protocol, amounts, keys), properties or None))
        except ModelFailed as failed:
            return failed
        if self._beyond.unconfirmed is not None:
            self._gaps |= dict.fromkeys(amounts, self._beyond.reason)
        return self._beyond.violation

    def _is_pruned(self, model: ProofModel, names: Collection[str]) -> bool:
        """Return whether some run has a step that exceeds a type which these parameters bound, or fails otherwise."""
        if self._stop:
            return False
        strict = with_limits(model, names)
        search = BmcSearch(strict.protocol, strict.program, PropertyEvaluator(System(strict.protocol), ()), self._seed)
        self._solve(search)
        return bool(search.findings)

    def _search(self, compiled: CompiledProblem) -> SearchResult:
        program, problem, warnings = compiled
        search = BmcSearch(problem.system.protocol, program, problem.evaluator, self._seed)
        ended = self._solve(search)
        run = FinishedRun("symbolic", problem, search.statistics, search.findings, ended, warnings=warnings)
        return without_impossible(run.result())

    def _solve(self, search: BmcSearch) -> Stop:
        started = time.monotonic()
        ended = search.run(self._depth, self._seconds, self._progress, self._spent)
        self._spent += time.monotonic() - started
        if ended and ended.reason is not StopReason.DEPTH:
            self._stop = ended
        return ended

    def _warn(self, names: Collection[str]) -> Iterator[Diagnostic]:
        for name in sorted(self._gaps.keys() & set(names)):
            yield warn_beyond(self._protocol, [name], self._gaps[name])
