"""Simulation: random walks at a protocol's bounds and at wider ones."""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import islice
from random import Random
from typing import NamedTuple

from ..core import Parameters, Result, Stop, StopReason, WalkOptions, explain_no_transitions
from ..core.warning import WarningKind, select_warnings
from ..engines.native.engine import NativeWalker
from ..engines.reference import Walker
from .auto_bounds.coverage import simulation_coverage
from .bounds import Bounds
from .exhaustive import Engine, run_on_engine
from .problem import CompiledProblem
from .query import InvalidBounds, SearchQuery

WIDER_BOUNDS_COUNT = 3
"""Number of wider bounds to simulate after the initial ones. Each costs a compilation."""


def run_simulation(query: SearchQuery, engine: Engine, walks: WalkOptions, *, wider: bool) -> Result:
    """Take random walks within the protocol's bounds and, if `wider`, within higher ones too."""
    bounds = Bounds.of(query.program, query.protocol, grows=query.begin is None)
    simulation = _Simulation(query, bounds, engine, walks)
    result = simulation.run_widening() if wider else simulation.run_at(bounds.given, walks.walks)
    assert isinstance(result, Result), "only changed bounds can be invalid"
    return result


class _WalkBatch(NamedTuple):
    parameters: Parameters
    walks: int
    result: Result


@dataclass(frozen=True)
class _Simulation:
    """A simulation that divides its walks equally among several bounds."""

    query: SearchQuery
    bounds: Bounds
    engine: Engine
    walks: WalkOptions

    def run_widening(self) -> Result:
        """Simulate the initial bounds and then wider ones, stopping at the first violation."""
        batches: list[_WalkBatch] = []
        for parameters, walks in self._divide_walks():
            result = self.run_at(parameters, walks)
            if isinstance(result, Result):
                batches.append(_WalkBatch(parameters, walks, result))
                if result.violations or result.interrupted:
                    break
        return self._merge(batches)

    def _divide_walks(self) -> Iterator[tuple[Parameters, int]]:
        walks = self.walks.walks
        wider = [self.bounds.given, *islice(self.bounds.widenings(Random(self.walks.seed)), WIDER_BOUNDS_COUNT)]
        each = -(-walks // len(wider))
        for number, parameters in enumerate(wider):
            if number * each < walks:
                yield parameters, min(each, walks - number * each)

    def run_at(self, parameters: Parameters, walks: int) -> Result | InvalidBounds:
        """Simulate at fixed bounds."""
        return self.query.evaluate(parameters, partial(self._run_walks, replace(self.walks, walks=walks)))

    def _run_walks(self, walks: WalkOptions, problem: CompiledProblem) -> Result:
        reference, native = partial(Walker, walks=walks), partial(NativeWalker, walks=walks)
        run = run_on_engine(self.engine, problem, self.query.options, reference, native, walks=True)
        if run.ended and run.ended.reason is not StopReason.INTERRUPTED:
            message = explain_no_transitions(run.problem.system, run.statistics.depth) or run.ended
            run = replace(run, ended=Stop(message, run.ended.reason))
        return run.result()

    def _merge(self, batches: Sequence[_WalkBatch]) -> Result:
        """Sum the statistics of all batches, and take the verdict from the last."""
        results = [batch.result for batch in batches]
        last, walked = results[-1], sum(result.generated_states for result in results)
        is_finished = last.stop_reason is StopReason.WALKS and max(result.depth for result in results) > 1
        later = [text for result in results[1:] for text in result.warnings]
        return replace(
            last,
            parameters=last.parameters if last.violations else self.bounds.given,
            reason=self.walks.found_nothing if is_finished else last.reason,
            distinct_states=sum(result.distinct_states for result in results),
            generated_states=walked,
            depth=max(result.depth for result in results),
            cut=sum((Counter(result.cut) for result in results), Counter()),
            actions=sum((Counter(result.actions) for result in results), Counter()),
            elapsed_seconds=time.monotonic() - (self.query.options.limits.since or 0),
            warnings=(*results[0].warnings, *select_warnings(later, WarningKind.ENGINE_FALLBACK)),
            coverage=simulation_coverage(self.bounds, [batch.parameters for batch in batches], walked),
        )
