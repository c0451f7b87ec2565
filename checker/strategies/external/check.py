"""A check of external nodes: an exhaustive search at small bounds, and steered walks at larger ones."""

from __future__ import annotations

import math
import time
from collections.abc import Iterator
from contextlib import closing
from dataclasses import dataclass, replace
from functools import partial

from ....models.language import Protocol
from ...core import LimitExceeded, Limits, Options, Result, Statistics, Stop, StopReason, WalkOptions, run_until_stopped
from ...nodes.lifetime import closing_nodes
from ...runtime.resources import available_memory
from ...runtime.supervisor import WorkerLost
from ..auto_bounds import driver
from ..shrinking import shrink_result
from .bounds import bound_names, leave_room_for_start, raise_bounds
from .counterexamples import build_finding
from .jobs import Counterexample, Search, Selection, Status, Walks
from .running import Job, run_jobs
from .verdict import Evidence

WIDENINGS = (3, 4)
"""The amount by which each series of walks raises every bound."""

WALK_STEPS = 350_000
"""The steps that each series takes for a pass."""

WALK_TRANSITIONS = 145_000
"""The number of real transitions that ends a series sooner. Without a state key, almost every step is one."""

AUDIT_STEPS = 20_000
"""The steps of each series at exact bounds, once the search there has finished. They only test the node's key."""

WALK_LENGTH = 120

OPTIONAL_STATES = 20_000
"""The state limit of each search that raises one bound."""

FIRST_STATES = 400_000
"""The state limit of the search at bounds that the user did not choose."""


@dataclass(frozen=True)
class ExternalQuery:
    """A question about external nodes.

    The `pinned` parameters keep their values, and with `is_exact` all do. `is_automatic` adds searches at higher
    bounds, and walks until `seconds` have passed. `walks` replaces all this with a simulation. A violation of
    `ignored` does not end the check.
    """

    protocol: Protocol
    selection: Selection
    options: Options
    seed: int = 0
    pinned: frozenset[str] = frozenset()
    is_exact: bool = False
    is_automatic: bool = False
    seconds: float | None = None
    walks: WalkOptions | None = None
    ignored: str = ""


def check_nodes(query: ExternalQuery) -> Result:
    """Run the real code and return the verdict. Raises: `ModelError` for a bad node or model; `ModelFailed`."""
    with closing_nodes():
        return _Check(query).run()


class _Check:
    def __init__(self, query: ExternalQuery) -> None:
        self._query = query
        self._limits = limits = query.options.limits.begun()
        if query.is_automatic and not query.walks:
            default = driver.DEFAULT_BUDGET_SECONDS + driver.OVERTIME_SECONDS
            self._limits = replace(limits, seconds=query.seconds or default)
        self._free = (
            [] if query.is_exact else [name for name in bound_names(query.protocol) if name not in query.pinned]
        )
        self._evidence = Evidence(query.selection, query.protocol, self._free, query.walks, query.is_automatic)
        self._found: dict[str, Counterexample] = {}

    def run(self) -> Result:
        evidence, query = self._evidence, self._query
        try:
            stop = run_until_stopped(self._gather)
        except WorkerLost as lost:
            stop = Stop(f"{lost}; if memory ran out, lower the bounds", StopReason.WORKER_LOST)
        findings = [build_finding(evidence.protocol, query.selection, each) for each in self._found.values()]
        result = evidence.result(findings, stop)
        if stop.reason is not StopReason.INTERRUPTED:
            result = shrink_result(result, evidence.protocol.parameters, replace(query.options, limits=Limits()))
        return replace(result, draw=None, elapsed_seconds=time.monotonic() - (self._limits.since or 0))

    def _gather(self) -> None:
        query, evidence = self._query, self._evidence
        with closing_nodes():
            evidence.protocol = leave_room_for_start(query.protocol, self._free)
            evidence.ask_for_inputs()
        jobs = list(self._jobs())
        with closing(run_jobs(jobs, query.options.workers, self._heartbeat)) as reports:
            for report in reports:
                if isinstance(report, Status):
                    evidence.statuses[report.job] = report
                    if self._has_settled():
                        return
                else:
                    self._found.setdefault(report.name, report)
                    if not query.options.go_on and report.name != query.ignored:
                        return

    def _has_settled(self) -> bool:
        """Return whether more walks can change nothing: they stay within a finished search, or it hit a limit."""
        search = self._evidence.search
        if search is None:
            return False
        if search.stop and not self._query.is_automatic:
            raise LimitExceeded(search.stop)
        walks = self._evidence.walks
        is_covered = search.is_done and not self._free and len(walks) == self._evidence.series
        if is_covered and all(each.is_done or each.statistics.generated >= AUDIT_STEPS for each in walks):
            for each in walks:
                each.is_done = True
            return True
        return False

    def _heartbeat(self) -> None:
        evidence = self._evidence
        self._limits.time.check(Statistics())
        self._query.options.progress(evidence.progress(self._limits.since or 0))

    def _jobs(self) -> Iterator[Job]:
        query, protocol = self._query, self._evidence.protocol
        series = list(self._series())
        self._evidence.series = len(series)
        memory = (self._limits.memory or available_memory()) // (1 if query.options.workers == 1 else len(series) + 1)
        for number, walks in enumerate(series):
            yield partial(replace(walks, limits=replace(walks.limits, memory=memory)).run, -1 - number)
        if not query.walks:
            larger = {name: raise_bounds(protocol, {name: 1}) for name in self._free if query.is_automatic}
            larger = {name: each for name, each in larger.items() if each is not protocol}
            states = self._limits.states or (FIRST_STATES if query.is_automatic and not query.seconds else None)
            limits = Limits(depth=self._limits.depth, states=states, memory=memory)
            yield partial(Search(protocol, larger, OPTIONAL_STATES, query.selection, limits).run, 0)

    def _series(self) -> Iterator[Walks]:
        query, simulation = self._query, self._query.walks
        free = self._free if query.is_automatic or not simulation else []
        extra = query.options.workers if query.seconds else 0
        for number in range(max(len(WIDENINGS), extra)):
            protocol = raise_bounds(self._evidence.protocol, dict.fromkeys(free, WIDENINGS[number % len(WIDENINGS)]))
            length = min(simulation.steps if simulation else WALK_LENGTH, (self._limits.depth or math.inf) - 1)
            walks = Walks(protocol, query.selection, Limits(), hash((query.seed, number)), int(length))
            if simulation is None:
                yield replace(walks, steps=WALK_STEPS, transitions=WALK_TRANSITIONS, is_endless=bool(query.seconds))
            elif share := len(range(number, simulation.walks, len(WIDENINGS))):
                yield replace(walks, walks=share, limits=Limits(states=self._limits.states))
