"""A check of external nodes: an exhaustive search at small bounds, and walks and rounds at larger ones.

The states of nodes with clocks never repeat, so those get only straight walks.

The exhaustive search has one term and one entry beyond what the nodes start with, and raises each bound by one while
that stays cheap. Walks raise every bound by 3 or 4. A search by *rounds* takes an input, and then the messages that it
causes within a majority. Figure 8 of the Raft paper takes some twenty steps, but only a few rounds.
"""

from __future__ import annotations

import gc
import math
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass, replace
from functools import partial

from ....models.language import MessageSet, Protocol
from ...core import (
    LimitExceeded,
    Limits,
    Options,
    SearchResult,
    Statistics,
    Stop,
    StopReason,
    WalkOptions,
    run_until_stopped,
)
from ...core.counterexamples.keeping import keep
from ...core.runs import Outcome, Run
from ...core.stages import SHRINKING, stage
from ...engines.external.rounds import Rounds
from ...engines.external.straight import StraightWalker
from ...nodes.lifetime import asking_until, closing_nodes
from ...runtime.deadline import Deadline
from ...runtime.resources import available_memory
from ...runtime.stop import despite_stop
from .. import scheduler
from ..scheduler import Scheduler
from ..schedules import Schedule, Work, in_parallel, perform_in_order
from ..traces.shrinking import shrink_result
from .bounds import bound_names, raise_bounds, widen_for_straight_walks
from .counterexamples import FoundRun
from .jobs import Counterexample, Report, Search, Selection, Status, Walks
from .verdict import Evidence

WIDENINGS = (3, 4)
"""The amount by which each series of walks raises every bound."""

WALK_STEPS = 350_000
SHARES = (1.2, 0.8)
"""The steps that a series takes for a pass, and the factor on that for each. The second may have to start later."""

WALK_TRANSITIONS = 145_000
"""The number of real transitions that ends a series sooner. Without a state key, almost every step is one."""

ROUND_STEPS = 700_000
ROUND_TRANSITIONS = 60_000
"""The same for the search by rounds, whose steps are cheaper."""

RULE_STEPS = 30_000
"""The steps for which rounds check the design rules too. Those fail without a deep search, and take most time."""

AUDIT_STEPS = 20_000
"""The steps of each series at exact bounds, once the search there has finished. They only test the node's key."""

WALK_LENGTH = 120
STRAIGHT_LENGTH = 300

STRAIGHT_STEPS = 15_000
"""The steps of the straight walks that a pass needs."""

BLACK_BOX_STEPS = 160_000
CLOCK_SERIES = 4
"""Their steps if the other series can do little, and the number of series that share them if the nodes have clocks."""

CALM_FACTOR = 1.5
"""The factor on those steps if some walks are calm. The bugs that need a harsh one must not get far fewer."""

OPTIONAL_STATES = 20_000
"""The state limit of each search that raises one bound."""

FIRST_STATES = 400_000
"""The state limit of the search at bounds that the user did not choose."""

PLAIN_FACTOR = 4
"""The factor on that limit for a `Bag` or a `Fifo`, whose states are cheaper."""

_FATAL = (StopReason.WORKER_LOST, StopReason.MEMORY, StopReason.TIME)


@dataclass(frozen=True)
class ExternalQuery:
    """A question about external nodes.

    `is_automatic` raises the parameters that are not `pinned`, and walks until `seconds` have passed. Unless it
    `finishes_search`, it also limits the search at the given bounds. `walks` replaces all this with a simulation. A
    violation of `ignored` does not end the check. `needs_progress` is false if the question is whether a state can be
    reached.
    """

    protocol: Protocol
    selection: Selection
    options: Options
    seed: int = 0
    pinned: frozenset[str] = frozenset()
    is_automatic: bool = False
    finishes_search: bool = False
    seconds: float | None = None
    walks: WalkOptions | None = None
    ignored: str = ""
    needs_progress: bool = True


def check_nodes(query: ExternalQuery) -> SearchResult:
    """Run the real code and return the verdict. Raises: `ModelError` for a bad node or model; `ModelFailed`."""
    with closing_nodes():
        return _Check(query).run()


@contextmanager
def _collecting_young_objects() -> Iterator[None]:
    """Keep the garbage collector from scanning the tables again and again. A `Function` may still need it."""
    thresholds = gc.get_threshold()
    gc.set_threshold(100_000, 10**6, 10**6)
    try:
        yield
    finally:
        gc.set_threshold(*thresholds)


class _Check:
    def __init__(self, query: ExternalQuery) -> None:
        self._query = query
        self._limits = limits = query.options.limits.begun()
        if query.seconds:
            self._limits = replace(limits, seconds=query.seconds)
        self._free: list[str] = []
        if query.is_automatic:
            self._free = [name for name in bound_names(query.protocol) if name not in query.pinned]
        self._evidence = Evidence(
            query.selection,
            query.protocol,
            self._free,
            query.walks,
            query.is_automatic,
            query.needs_progress,
            is_timed=bool(query.seconds),
        )
        self._found: dict[str, Counterexample] = {}
        self._unclaimed: dict[str, Counterexample] = {}

    def run(self) -> SearchResult:
        evidence = self._evidence
        query = self._query
        deadline = self._limits.deadline
        with asking_until(deadline), _collecting_young_objects():
            stop = run_until_stopped(self._gather)
        if deadline:
            deadline = deadline.with_at_least(scheduler.TRACE_SECONDS)
        runs = despite_stop(partial(self._take_up_counterexamples, stop))
        if runs and stop.reason is not StopReason.INTERRUPTED:
            with stage(SHRINKING):
                try:
                    for run in runs:
                        run.shorten(deadline)
                finally:
                    self._keep_drafts(runs, stop)
        if not runs:
            runs = self._review_unclaimed(stop, deadline)
        with stage("running the trace again") if runs else nullcontext():
            result = evidence.result([run.finish() for run in runs], stop)
            keep(result)
        if stop.reason is not StopReason.INTERRUPTED and not (deadline and deadline.is_over):
            result = shrink_result(result, evidence.protocol.parameters, query.options)
        return replace(result, draw=None, elapsed_seconds=time.monotonic() - (self._limits.since or 0))

    def _take_up_counterexamples(self, stop: Stop) -> list[FoundRun]:
        query = self._query
        protocol = self._evidence.protocol
        runs = [FoundRun(protocol, query.selection, found, query.options.progress) for found in self._found.values()]
        self._keep_drafts(runs, stop)
        return runs

    def _review_unclaimed(self, stop: Stop, deadline: Deadline | None) -> list[FoundRun]:
        """Warn of the failures that need an unclaimed premise. Return those whose short trace has none after all."""
        query = self._query
        evidence = self._evidence
        violations = []
        for _, found in sorted(self._unclaimed.items()):
            run = despite_stop(partial(FoundRun, evidence.protocol, query.selection, found, query.options.progress))
            if stop.reason is not StopReason.INTERRUPTED:
                with stage(SHRINKING):
                    run.shorten(deadline)
            if warning := run.warn():
                evidence.warnings.append(warning)
            else:
                violations.append(run)
        return violations

    def _keep_drafts(self, runs: Sequence[FoundRun], stop: Stop) -> None:
        drafts = [draft for run in runs if (draft := run.draft()) and draft.kind != "error"]
        if drafts:
            keep(replace(self._evidence.result(drafts, stop), draw=None))

    def _gather(self) -> None:
        query = self._query
        evidence = self._evidence
        with closing_nodes():
            evidence.start_nodes()
        jobs = list(self._jobs())

        def perform(run: Run, end: float) -> Iterator[Report | Outcome]:
            try:
                yield from next(job for planned, job in jobs if planned is run)()
            except LimitExceeded as reached:
                yield Outcome(run, stop=reached.stop)
            else:
                yield Outcome(run)

        def schedule() -> Schedule:
            queues = self._queue([run for run, _ in jobs])
            yield from in_parallel([perform_in_order(queue) for queue in queues])

        # Walks can be endless, so every series has a worker. The heartbeat applies the time limit.
        work = Work(schedule(), perform, self._is_decisive, has_children=True)
        with Scheduler(len(jobs) if query.options.workers > 1 else 0) as workers:
            log = workers.finish(work, lambda _: self._heartbeat())
        lost = (outcome.stop for outcome in log.outcomes if outcome.stop.reason in _FATAL)
        if stop := log.stop or next(lost, log.stop):
            raise LimitExceeded(stop)

    def _queue(self, runs: list[Run]) -> list[list[Run]]:
        """Return the runs in queues, which go on at the same time. Only a run that ends by itself can have a next."""
        query = self._query
        workers = self._query.options.workers
        if self._evidence.has_clocks and not query.seconds:
            return [runs[number::workers] for number in range(min(workers, len(runs)))]
        if not query.is_automatic or query.seconds or query.walks:
            return [[run] for run in runs]
        walks, rounds, more_walks, straight, search = runs
        queues = [[walks], [rounds], [more_walks], [search]]
        if workers == 2:  # rounds reach the deepest bugs, so the second series of walks waits for them
            queues = [[walks], [rounds, more_walks], [search]]
        if self._is_black_box or not self._free:
            queues.append([straight])
        else:  # steered walks find the bugs of such nodes sooner
            queues[0].append(straight)
        return queues

    @property
    def _is_black_box(self) -> bool:
        """Whether the nodes show too little of their state for the steered walks and the rounds."""
        return getattr(self._query.protocol, "_is_black_box", False) or not self._evidence.starts_with_keys

    def _is_decisive(self, report: Report | Outcome) -> bool:
        """Note a report, and return whether it ends the check."""
        if isinstance(report, Outcome):
            return bool(report.stop)
        if isinstance(report, Status):
            self._evidence.statuses[report.job] = report
            return self._has_settled()
        if report.obstacle:
            self._evidence.untraced.append(report)
            return False
        if report.premise:
            known = self._unclaimed.setdefault(report.premise, report)
            if (len(report.steps), repr(report.steps)) < (len(known.steps), repr(known.steps)):  # whichever came first
                self._unclaimed[report.premise] = report
            return False
        self._found.setdefault(report.name, report)
        return not self._query.options.go_on and report.name != self._query.ignored

    def _has_settled(self) -> bool:
        """Return whether more walks can change nothing: they stay within a finished search, or it hit a limit."""
        search = self._evidence.search
        if search is None:
            return False
        if search.stop and not self._free and (self._query.finishes_search or not self._query.is_automatic):
            return True
        walks = self._evidence.walks
        is_covered = search.is_done and not self._free and len(walks) == self._evidence.series
        audits = [walk for walk in walks if not walk.activity.tally.walks]  # straight walks would add nothing
        if is_covered and all(walk.is_done or walk.work >= AUDIT_STEPS for walk in audits):
            for walk in walks:
                walk.is_done = True
            return True
        return False

    def _heartbeat(self) -> None:
        evidence = self._evidence
        self._limits.time.check(Statistics())
        self._query.options.progress(evidence.progress(self._limits.since or 0))

    def _jobs(self) -> Iterator[tuple[Run, Callable[[], Iterator[Report]]]]:
        query = self._query
        protocol = self._evidence.protocol
        series = [*self._steered_series(), *self._straight_series()]
        self._evidence.series = len(series)
        memory = (self._limits.memory or available_memory()) // (1 if query.options.workers == 1 else len(series) + 1)
        for number, walks in enumerate(series):
            job = partial(replace(walks, limits=replace(walks.limits, memory=memory)).run, -1 - number)
            yield Run(walks.protocol.parameters, "wider bounds"), job
        if not (query.walks or self._evidence.has_clocks):
            unchanged = dict.fromkeys(self._free, 0)
            larger = {name: raise_bounds(protocol, unchanged | {name: 1}) for name in self._free}
            larger = {name: variant for name, variant in larger.items() if variant is not protocol}
            usual = FIRST_STATES * (1 if isinstance(type(protocol).network, MessageSet) else PLAIN_FACTOR)
            is_limited = query.is_automatic and not (query.seconds or query.finishes_search)
            states = self._limits.states or (usual if is_limited else None)
            limits = Limits(depth=self._limits.depth, states=states, memory=memory)
            search = Search(protocol, larger, OPTIONAL_STATES, query.selection, limits)
            yield Run(protocol.parameters, "initial bounds"), partial(search.run, 0)

    def _walk_length(self, usual: int) -> int:
        simulation = self._query.walks
        depth = None if self._query.finishes_search else self._limits.depth  # it then limits that search alone
        return int(min(simulation.steps if simulation else usual, (depth or math.inf) - 1))

    def _straight_series(self) -> Iterator[Walks]:
        query = self._query
        simulation = self._query.walks
        has_clocks = self._evidence.has_clocks
        if simulation and not has_clocks:
            return
        protocol = widen_for_straight_walks(self._evidence.protocol, self._free, has_clocks=has_clocks)
        count = CLOCK_SERIES if has_clocks else 1
        if has_clocks and query.seconds:
            count = max(count, query.options.workers)
        is_needed = has_clocks or self._is_black_box
        for number in range(count):
            seed = hash((query.seed, -2 - number))
            length = self._walk_length(STRAIGHT_LENGTH)
            walks = Walks(protocol, query.selection, Limits(), seed, length, sampler=StraightWalker)
            if simulation is None:
                steps = BLACK_BOX_STEPS / count if is_needed else STRAIGHT_STEPS
                if has_clocks and self._evidence.has_clients:
                    steps *= CALM_FACTOR
                yield replace(walks, steps=steps, is_endless=bool(query.seconds) and is_needed)
            elif share := len(range(number, simulation.walks, count)):
                yield replace(walks, walks=share, limits=Limits(states=self._limits.states))

    def _steered_series(self) -> Iterator[Walks]:
        query = self._query
        simulation = self._query.walks
        free = self._free
        if self._evidence.has_clocks:
            return
        extra = query.options.workers if query.seconds else 0
        for number in range(max(len(WIDENINGS), extra)):
            protocol = raise_bounds(self._evidence.protocol, dict.fromkeys(free, WIDENINGS[number % len(WIDENINGS)]))
            walks = Walks(
                protocol, query.selection, Limits(), hash((query.seed, number)), self._walk_length(WALK_LENGTH)
            )
            if simulation is None:
                factor = SHARES[number % len(SHARES)]
                walks = replace(walks, is_endless=bool(query.seconds))
                yield replace(walks, steps=factor * WALK_STEPS, transitions=factor * WALK_TRANSITIONS)
                if not number:
                    rounds = replace(walks, sampler=Rounds, rule_steps=RULE_STEPS)
                    yield replace(rounds, steps=ROUND_STEPS, transitions=ROUND_TRANSITIONS)
            elif share := len(range(number, simulation.walks, len(WIDENINGS))):
                yield replace(walks, walks=share, limits=Limits(states=self._limits.states))
