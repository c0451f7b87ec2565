"""Measurement of the cost of one decision."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from ....models.language import ModelError, Protocol, Ref
from ....models.language.decorators import MethodRole, methods_with_role
from ....models.language.protocol import as_instance_of, cluster_classes
from ....traces import Trace, verify
from ...core import SelfCheckFailed
from ...semantics import StepFailed, System
from ...semantics.retransmissions import omit_retransmissions
from .bounds import CostBounds
from .crash_points import CrashPoints
from .lockstep import RunPrefix
from .metrics import Traffic, count_delays, count_traffic
from .milestones import Milestone
from .quorums import QuorumSizes, measure_initialise_quorum, measure_vote_quorum
from .recovery import RecoveryOutcome
from .stages import BestRun, Stage
from .tolerance import Adversary, BlockedRun, Tolerance, choose_state_budget


@dataclass(frozen=True)
class Delay:
    """Latency in message delays: the longest message chain in `trace` after step `since`.

    `least` is a proven lower bound for all runs.
    """

    delays: int
    least: int
    trace: Trace
    since: int

    def __str__(self) -> str:
        return str(self.delays) if self.is_exact else f"<={self.delays}"

    @property
    def is_exact(self) -> bool:
        """Whether the latency equals its lower bound."""
        return self.delays == self.least


@dataclass(frozen=True)
class Cost:
    """The cost of one decision for a model and cluster size.

    `delays` holds the latencies that apply to the protocol. `traffic` covers the run until all learners know the
    decision or, without learners, until the client has its answer.
    """

    model: str
    processes: int
    delays: Mapping[str, Delay]
    traffic: Traffic
    quorums: QuorumSizes
    tolerance: Tolerance


DELAYS = {
    "decision": "until one process knows the decision",
    "answer": "until the client has its answer",
    "everybody": "until all learners know the decision",
    "from_nothing": "until a decision, from the initial state",
    "after_crash": "until a decision, after the leader has crashed",
}
"""Descriptions of the latencies. The first three start at the request, after any leader has been elected."""


def find_scaled_cluster(protocol: type[Protocol]) -> str:
    """Return the largest cluster that receives messages, or the last one in a tie.

    Raises: `ModelError` if the protocol has no processes.
    """
    clusters = dict(reversed(protocol._clusters.items()))
    if not clusters:
        raise ModelError(
            "no-cost",
            f"{protocol.__name__} has no processes",
            because="cost is measured in messages between processes",
        )
    classes = cluster_classes(protocol)
    return max(clusters, key=lambda name: (bool(methods_with_role(classes[name], MethodRole.RECEIVE)), clusters[name]))


def measure_cost(protocol: Protocol, fixed: Collection[str] = (), model: str = "", states: int | None = None) -> Cost:
    """Measure one decision, leaving the parameters in `fixed` unchanged. `model` is the display name.

    Crashes are injected in every state of one fault-free run, then in nearby states up to a total of `states`.

    Raises: `ModelError` if the request and decision decorators are missing, or if no run reaches a decision.
    """
    name = model or type(protocol).__name__
    protocol = as_instance_of(omit_retransmissions(type(protocol)), protocol)
    try:
        cost = _CostAnalysis(protocol, CostBounds(protocol, fixed), model).measure(name, states)
    except StepFailed as failed:
        what = f"a step of {name} fails, {failed.step.title}: {failed.cause!r}"
        raise ModelError("step-failed", what, instead="run quorate check to get a trace of the failure") from failed
    if cost is None:
        raise ModelError(
            "no-decision", f"no run of {name} was found that reaches a decision", instead="raise its bounds"
        )
    return cost


class _CostAnalysis:
    def __init__(self, protocol: Protocol, setting: CostBounds, model: str) -> None:
        cluster = find_scaled_cluster(type(protocol))
        self._members = [ref for ref in System(protocol).refs if ref.cluster == cluster]
        self._setting = setting
        self._model = model
        self._stages: list[Stage] = []

    def measure(self, name: str, states: int | None) -> Cost | None:
        """Return all measurements, or None if no request is decided."""
        runs = self._runs
        longest = next((milestone for milestone in ("everybody", "answer", "decision") if milestone in runs), None)
        if longest is None or (quorums := self._measure_quorums()) is None:
            return None
        delays = {milestone: self._measure_delay(*run) for milestone, run in runs.items()}
        sent = count_traffic(delays[longest].trace, delays[longest].since)
        return Cost(name, len(self._members), delays, sent, quorums, self._measure_tolerance(*runs[longest], states))

    @cached_property
    def _runs(self) -> dict[str, tuple[Stage, BestRun]]:
        """The witness run for each applicable latency."""
        runs = {
            "decision": self._find_best_run(_serving, Milestone.DECISION),
            "answer": self._find_best_run(_serving, Milestone.ANSWER),
            "everybody": self._find_best_run(_serving, Milestone.EVERYBODY),
            "from_nothing": self._find_best_run(lambda stage: stage, Milestone.DECISION),
            "after_crash": self._find_best_run(_after_crash, Milestone.DECISION),
        }
        return {name: run for name, run in runs.items() if run}

    def _measure_quorums(self) -> QuorumSizes | None:
        """Return the smallest quorums, each within the lowest bounds that have one."""
        initialise, vote = self._measure_quorum(measure_initialise_quorum), self._measure_quorum(measure_vote_quorum)
        return None if vote is None else QuorumSizes(initialise, vote)

    def _measure_quorum(self, needed: Callable[[Stage, list[Ref[Any]]], int | None]) -> int | None:
        stages = map(self._make_initial_stage, self._setting.protocols(times=len(self._members)))
        return next((stage for first in stages if (stage := needed(first, self._members)) is not None), None)

    def _measure_tolerance(self, narrow: Stage, found: BestRun, states: int | None) -> Tolerance:
        """Inject crashes in and near a run, with bounds wide enough for each member to lead once."""
        protocol, size = narrow.system.protocol, len(self._members)
        wide = self._make_initial_stage(self._setting.widen(protocol, size))
        points, exhaustive = CrashPoints(narrow, wide.system).collect(
            found.point.run(), states or choose_state_budget(size)
        )
        blocked = self._find_blocked_run(wide, points)
        crashes = len(blocked.crashed) - 1 if blocked else size
        return Tolerance(
            None if crashes < 0 else crashes, len(points), exhaustive, self._setting.bounds(protocol), blocked
        )

    def _find_blocked_run(self, wide: Stage, points: list[RunPrefix]) -> BlockedRun | None:
        taken = {moment.step.title for _, best in self._runs.values() for moment in best.point.run()}
        adversary = Adversary(wide, self._members, taken)
        block = adversary.find_minimal_block(points)
        if block is None:
            return None
        trace = self._build_verified_trace(wide.system.protocol, adversary.apply_crashes(block.point, block.crashed))
        return BlockedRun(trace, len(block.point.run()) - 1, block.crashed, block.fate is RecoveryOutcome.BLOCKED)

    def _find_best_run(
        self, begin: Callable[[Stage], Stage | None], milestone: Milestone
    ) -> tuple[Stage, BestRun] | None:
        """Return the best run within the lowest bounds that have one."""
        for first in self._iterate_initial_stages():
            stage = begin(first)
            best = stage and stage.find(milestone)
            if stage and best:
                return stage, best
        return None

    def _make_initial_stage(self, protocol: Protocol) -> Stage:
        return Stage.first(System(protocol), self._setting.asymmetric)

    def _iterate_initial_stages(self) -> Iterator[Stage]:
        """Yield initial stages with increasing bounds, cached across measurements."""
        for number, protocol in enumerate(self._setting.protocols()):
            if number == len(self._stages):
                self._stages.append(self._make_initial_stage(protocol))
            yield self._stages[number]

    def _build_verified_trace(self, protocol: Protocol, point: RunPrefix) -> Trace:
        trace = Trace(System(protocol), point.run(), model=self._model)
        verify(trace)
        return trace

    def _measure_delay(self, stage: Stage, found: BestRun) -> Delay:
        states = [moment.state for moment in found.point.run() if moment.state]
        trace = self._build_verified_trace(self._setting.fit_capacity(stage.system, states), found.point)
        delay = Delay(count_delays(trace, stage.since), found.least, trace, stage.since)
        if delay.delays < delay.least:
            raise SelfCheckFailed(
                f"a run of {trace.name} takes {delay.delays} delays, below the lower bound of {delay.least}"
            )
        return delay


def _serving(stage: Stage) -> Stage | None:
    return stage.serving


def _after_crash(stage: Stage) -> Stage | None:
    leader = stage.serving and stage.serving.find_leader()
    return stage.serving.crash(leader) if stage.serving and leader else None
