"""Auxiliary searches for steps and vacuity witnesses, whose effort is counted and not timed."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import NamedTuple

from ...core import (
    COMPLETED,
    FinishedRun,
    LimitExceeded,
    Options,
    Statistics,
    Stop,
    StopReason,
    UnsoundReduction,
    WalkOptions,
)
from ...core.stored_state import StoredState
from ...engines.native.explorer import NativeExplorer
from ...engines.native.walks.linking import WALK_KERNELS
from ...engines.native.walks.simulation import NativeWalker
from ...engines.reference import Walker
from ...runtime.meter import charge, uncounted, work_done
from ...semantics import PropertyEvaluator, State
from ...semantics.steps import DUPLICATE
from ..exhaustive import Engine, make_reference_explorer, run_on_engine
from ..problem import CompiledProblem

WALKS = WalkOptions(walks=10**9, steps=200)
"""The random walks of a probe, which only its effort limit ends."""


class Probe(NamedTuple):
    """A breadth-first search or random walks, which give up after so many generated states or nominal seconds."""

    engine: Engine
    generated: int
    walks: bool = False
    seconds: float = math.inf


def exhaustive_probes(engine: str) -> tuple[Probe, Probe]:
    """Return a search that is too small to be worth compiling, and a large one on the engine of the main search."""
    small = Probe("reference", 3_000, seconds=0.5)
    return small, Probe("reference", 100_000) if engine == "reference" else Probe("auto", 3_000_000)


@dataclass
class Targets:
    """The steps to take, and the properties whose witnesses to satisfy. Each is removed once it is reached."""

    steps: list[str]
    witnesses: list[str]
    condition: Callable[[State], bool] | None = None
    """A further predicate to satisfy. Only probes on the reference engine can afford to test it."""
    taken: Counter[str] = field(default_factory=Counter)
    is_exhausted: bool = False
    """Whether a complete search has shown that the remaining ones are unreachable."""

    @property
    def are_reached(self) -> bool:
        """Whether none is left."""
        return not (self.steps or self.witnesses or self.condition)

    def observe(self, state: StoredState) -> bool:
        """Test the condition in a state. Return False, since no path to the state is needed."""
        if self.condition and self.condition(state.decode()):
            self.condition = None
        return False


def pursue(
    targets: Targets, compiled: CompiledProblem, probes: Iterable[Probe], options: Options, violated: Sequence[str]
) -> Stop:
    """Run probes until the targets are decided, and return the user's limit or the interrupt that came first, if any.

    Raises: `UnsoundReduction` if a probe finds a violation besides those that the main search found `violated`.
    """
    for probe in probes:
        if targets.are_reached or targets.is_exhausted:
            break
        with uncounted():
            started = work_done()
            run = _run(probe, targets, compiled, options)
            seconds = work_done() - started
        if missed := [finding.name for finding in run.findings if finding.name not in violated]:
            run.result()  # raises if the finding is a model error
            raise UnsoundReduction(f"the search on the unbounded network missed a violation of {missed[0]}")
        targets.taken += _by_step(run.statistics)
        targets.steps = [name for name in targets.steps if not targets.taken[name]]
        targets.witnesses = list(run.problem.evaluator.vacuous())
        targets.is_exhausted = run.statistics.complete
        # A probe that reaches its targets ends at the next poll. The clock decides that, so its work must not count.
        if not targets.are_reached:
            charge(seconds)
        if not targets.are_reached and run.ended.reason not in (StopReason.COMPLETED, StopReason.STATES):
            return run.ended
    return COMPLETED


def _run(probe: Probe, targets: Targets, compiled: CompiledProblem, options: Options) -> FinishedRun:
    evaluator = PropertyEvaluator(compiled.problem.system, targets.witnesses)

    def stop_if_done(statistics: Statistics) -> None:
        is_reached = not evaluator.vacuous() and _by_step(statistics).keys() >= set(targets.steps)
        if is_reached and not targets.condition:
            raise LimitExceeded(Stop.at_states(probe.generated))

    work = work_done() + probe.seconds if math.isfinite(probe.seconds) else None
    limits = replace(options.limits, depth=None, states=None, generated=probe.generated, work=work)
    observe = targets.observe if targets.condition else None
    options = replace(options, limits=limits, progress=stop_if_done, brief=True, sharded=False, is_target=observe)
    compiled = compiled._replace(problem=replace(compiled.problem, evaluator=evaluator))
    if probe.walks:
        walkers = partial(Walker, walks=WALKS), partial(NativeWalker, walks=WALKS)
        return run_on_engine(probe.engine, compiled, options, *walkers, kernels=WALK_KERNELS)
    return run_on_engine(probe.engine, compiled, options, make_reference_explorer, NativeExplorer)


def _by_step(statistics: Statistics) -> Counter[str]:
    """Return the positive counts of steps, in which the delivery of a duplicate counts for its handler."""
    counts: Counter[str] = Counter()
    for title, times in statistics.actions.items():
        counts[title.removesuffix(DUPLICATE)] += times
    return +counts
