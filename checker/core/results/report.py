"""Build a `SearchResult` from the statistics and findings of a search."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cached_property, partial
from typing import Any, Protocol

from ....models import language
from ....models.language import Crash, Fifo, LostDisk, RestoredDisk
from ....models.language.diagnostics import Code, Diagnostic
from ....traces import Trace
from ...runtime.pulse import finding_trace
from ...runtime.stop import LimitExceeded, Stop, StopReason, despite_stop
from ...semantics import System
from ...semantics.network import StandIn
from ...semantics.timers.timing import describe_assumption
from ..counterexamples.finding import Finding
from ..counterexamples.reconstruction import reconstruct_trace
from ..failures import ModelFailed
from ..graph import state_graph
from ..options import Problem
from ..reduction.send_only import send_only_steps
from ..statistics import Statistics
from .coverage import ANY, BranchSamples
from .fault_model import describe_faults, fault_titles
from .search_result import (
    Doubt,
    SearchResult,
    Usage,
    Verdict,
    Violation,
    describe_assumptions,
    describe_disabled,
    describe_start,
    describe_state_space,
)
from .vacuity import describe_idle, describe_vacuous, explain_no_transitions, explain_vacuity, idle_steps
from .verdict import UNDECIDED, decide


class Runner(Protocol):
    """An engine's search or simulation."""

    statistics: Statistics

    @property
    def findings(self) -> list[Finding]:
        """The findings, in order of discovery."""

    @property
    def usage(self) -> Usage:
        """The resources used."""

    def run(self) -> Stop:
        """Run the search and return its stop reason."""


@dataclass(frozen=True)
class FinishedRun:
    """The raw outcome of a search.

    `ended` is empty unless the search stopped early. `deadlock` is true if it also checked for deadlocks.
    """

    engine: str
    problem: Problem
    statistics: Statistics
    findings: Sequence[Finding]
    ended: Stop
    usage: Usage = field(default_factory=Usage)
    deadlock: bool = False
    warnings: tuple[Diagnostic, ...] = ()

    def result(self) -> SearchResult:
        """Return the result, with a trace for each finding. An interrupt here loses traces but not the result.

        Raises: `ModelFailed` if a finding is a model error; `SelfCheckFailed` if a trace does not replay.
        """
        return despite_stop(self._result)

    def _result(self) -> SearchResult:
        violations = tuple(self._violation(finding) for finding in self.findings)
        doubts = list(self._doubts())
        protocol = self.problem.system.protocol
        levels = self.statistics.course  # read first, so that their times fit within the elapsed time
        warnings = list(self.warnings)
        if not (violations or doubts):  # only a pass has to say what it did not exercise
            warnings += self._coverage_warnings()
        warnings += _disk_loss_warnings(self.problem.system, violations)
        result = SearchResult(
            model=type(protocol).__name__,
            parameters=self._parameters(),
            engine=self.engine,
            verdict=UNDECIDED,
            reason=self._reason(violations),
            distinct_states=self.statistics.distinct,
            generated_states=self.statistics.generated,
            depth=self.statistics.depth,
            cut=dict(sorted(self.statistics.cut.items())),
            elapsed_seconds=self.statistics.elapsed,
            properties=self._properties(),
            design_rules=tuple(p.name for p in self.problem.evaluator.properties if p.is_rule),
            violations=violations,
            actions=self._actions(),
            warnings=tuple(warnings),
            symmetry=self.problem.symmetry.names,
            constraints=self._constraints(),
            assumptions=self._assumptions(),
            faults=tuple(describe_faults(self.problem.system)),
            beginning=self.problem.beginning,
            without=self.problem.system.without,
            interrupted=self._stop_reason() is StopReason.INTERRUPTED,
            stop_reason=self._stop_reason(),
            exhaustive=self._is_exhaustive(),
            any_messages=self.problem.reduction is not None,
            consumed=self._consumed(),
            has_queues=isinstance(type(protocol).network, Fifo),
            usage=self.usage,
            levels=levels,
            reached=frozenset(self.statistics.reached),
            pruned=frozenset(name for name, times in self.statistics.cut.items() if times) | self.statistics.pruned,
            samples=(BranchSamples(protocol, tuple(self.problem.samples)),) if self.problem.samples else (),
            draw=partial(state_graph, protocol, self.problem.system.without, first=self.problem.system.first),
            unexercised=tuple(self.problem.evaluator.vacuous()),
        )
        return decide(result, doubts)

    def _consumed(self) -> tuple[str, ...]:
        network = type(self.problem.system.protocol).network
        return tuple(sorted(network.consumed)) if isinstance(network, StandIn) else ()

    def _parameters(self) -> dict[str, Any]:
        """Return the parameters, with `ANY` for the crashes that the search did not count."""
        protocol = self.problem.system.protocol
        reduction = self.problem.reduction
        if reduction is None:
            return dict(protocol.parameters)
        faults = [self.problem.system.faults[number] for number in reduction.uncounted]
        return {**protocol.parameters, **{str(fault.times): ANY for fault in faults if isinstance(fault, Crash)}}

    def _violation(self, finding: Finding) -> Violation:
        trace = self._trace(finding)
        if finding.kind == "error":
            raise ModelFailed(trace, finding.cause, finding.name)
        # Send-only steps do not count towards depth, so another path may need fewer of them.
        is_shortest = finding.shortest and not (self.problem.reduction and trace and send_only_steps(trace))
        return Violation(finding.name, finding.kind, trace, is_shortest)

    def _trace(self, finding: Finding) -> Trace | None:
        """Reconstruct a finding's trace. Return None if a limit or an interrupt prevents it."""
        if finding.trace is not None or finding.path is None:
            return finding.trace
        attempts = 1 if self.ended else 2  # If a limit is first reached here, retry in its grace period.
        with suppress(KeyboardInterrupt), finding_trace():
            for _ in range(attempts):
                with suppress(LimitExceeded):
                    return reconstruct_trace(finding, self.problem)
        return None

    def _stop_reason(self) -> StopReason:
        if self.ended:
            return self.ended.reason
        return StopReason.VIOLATION if self.findings and not self.statistics.complete else StopReason.COMPLETED

    def _doubts(self) -> Iterator[Doubt]:
        if self.findings:
            return
        if self.ended:
            yield Doubt(self._describe_stop(), self.ended.reason)
        elif self._vacuity_reason:
            yield Doubt(self._vacuity_reason, is_vacuity=True)

    @cached_property
    def _vacuity_reason(self) -> str:
        """The reason that an exhaustive search was vacuous, or an empty string."""
        if not self._is_exhaustive():
            return ""
        if stuck := explain_no_transitions(self.problem.system, self.statistics.depth):
            return stuck
        if self.deadlock:  # the search has then checked something besides the properties
            return ""
        return explain_vacuity(self.problem, self.statistics)

    def _reason(self, violations: Sequence[Violation]) -> str:
        if not violations:
            return self._describe_coverage()
        message = f"{self.findings[0].name} is violated{self._start_state_advice(violations)}"
        if any(violation.found is None for violation in violations):
            return f"{message}; {self.ended or 'the search stopped'} before the trace was reconstructed"
        return f"{message}; {self.ended}" if self.ended else message

    def _start_state_advice(self, violations: Sequence[Violation]) -> str:
        """Return advice if the start state itself violates the property."""
        start = self.problem.beginning
        trace = violations[0].found
        if start and trace and trace.length == start.run.length:
            return f" at {start} already; start from an earlier step"
        return ""

    def _describe_coverage(self) -> str:
        seen = describe_state_space(self._constraints(), self.problem.reduction is not None, self._consumed())
        provided = describe_disabled(self.problem.system.without) + describe_assumptions(self._assumptions())
        return f"explored {seen}{describe_start(self.problem.beginning)}{provided}"

    def _assumptions(self) -> tuple[str, ...]:
        shape = self.problem.system.shape
        return tuple(
            describe_assumption(assumption, shape.timing, shape.protocol.parameters) for assumption in shape.assumptions
        )

    def _describe_stop(self) -> str:
        """Describe the stop reason, with advice if the network grows indefinitely."""
        unbounded = self.ended and self.statistics.unbounded
        return f"{self.ended}; {unbounded}: give the network a capacity" if unbounded else self.ended

    def _properties(self) -> dict[str, Verdict]:
        """Return the verdict that each property would get on its own, as far as this search determines it."""
        broken = {finding.name: Verdict.VIOLATED for finding in self.findings}
        others = Verdict.HOLDS if self._is_exhaustive() and not self._vacuity_reason else Verdict.INCONCLUSIVE
        vacuous = dict.fromkeys(self.problem.evaluator.vacuous(), Verdict.INCONCLUSIVE)
        return {p.name: others for p in self.problem.evaluator.properties} | vacuous | broken

    def _constraints(self) -> tuple[str, ...]:
        """Return the constraints that pruned states."""
        return tuple(name for name in self.problem.system.shape.constraints if name in self.statistics.cut)

    def _is_exhaustive(self) -> bool:
        return not self.ended and self.statistics.complete

    def _actions(self) -> dict[str, int]:
        taken = self.statistics.actions
        system = self.problem.system
        names = filter(system.takes, system.step_names())
        return {name: taken[name] for name in dict.fromkeys((*names, *sorted({*taken, *fault_titles(system)})))}

    def _coverage_warnings(self) -> list[Diagnostic]:
        # With a start state, an action may have been needed only in the trace prefix.
        idle = [] if self.problem.beginning else idle_steps(self._actions())
        return [*map(describe_idle, idle), *map(describe_vacuous, self.problem.evaluator.vacuous())]


def stopped_result(protocol: language.Protocol, stop: Stop, seconds: float) -> SearchResult:
    """Return the result of a check that a limit has ended outside a search. It needs no `System`."""
    result = SearchResult(
        model=type(protocol).__name__,
        parameters=dict(protocol.parameters),
        engine="native",
        verdict=UNDECIDED,
        reason=stop,
        distinct_states=0,
        generated_states=0,
        depth=0,
        cut={},
        elapsed_seconds=seconds,
        properties={},
        violations=(),
        actions={},
        stop_reason=stop.reason,
    )
    return decide(result, [Doubt(stop, stop.reason)])


def _disk_loss_warnings(system: System, violations: Sequence[Violation]) -> Iterator[Diagnostic]:
    """Warn about counterexamples that involve a disk fault which the protocol does not claim to tolerate."""
    faults = [f for f in system.faults if isinstance(f, LostDisk | RestoredDisk) and not f.promised]
    hit = {(fault.title, ref) for fault in faults for ref in system.shape.members(fault.of)}
    for violation in violations:
        if not violation.found:
            continue
        steps = [moment.step for moment in violation.found.moments]
        if step := next((step for step in steps if step.is_disk_fault and (step.name, step.process) in hit), None):
            name = type(system.protocol).__name__
            cause = step.name.replace("_", " ")
            text = f"a {cause} leads to the violation of {violation.name}: {name} does not claim to survive that"
            yield Diagnostic(text, Code.UNPROMISED_FAULT, step.name)
