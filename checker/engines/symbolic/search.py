"""Run bounded model checking in a subprocess, with progress reports and a time limit."""

from __future__ import annotations

from dataclasses import dataclass, field, replace

from ....models.language import Protocol
from ... import ir
from ...core import (
    INTERRUPTED,
    Finding,
    Progress,
    SelfCheckFailed,
    Statistics,
    confirm_failure,
    confirm_violation,
    erase_loops,
)
from ...ir.features import hearing_functions
from ...runtime.pool import run_forked
from ...runtime.stop import COMPLETED, Stop, StopReason
from ...semantics import PropertyEvaluator, System
from .solving.bmc import BmcWitness, SolverUnknown, Unroller


@dataclass
class BmcSearch:
    """A bounded model checking run, with its statistics and findings."""

    protocol: Protocol
    program: ir.Program
    evaluator: PropertyEvaluator
    seed: int = 0
    statistics: Statistics = field(default_factory=Statistics)
    findings: list[Finding] = field(default_factory=list)

    def run(self, depth: int, seconds: float | None, progress: Progress, spent: float = 0.0) -> Stop:
        """Search for a violation within `depth` steps, and return the reason for stopping.

        Earlier searches have `spent` some of the `seconds`.
        """
        left = None if seconds is None else max(0.0, seconds - spent)
        names = frozenset(p.name for p in self.evaluator.properties)
        unrolled = Unroller(self.protocol, self.program, names, self.seed)
        try:
            for shown in run_forked(lambda: unrolled.search(depth), lambda: progress(self.statistics), left):
                if shown is not None:
                    self._record(shown)
                    return COMPLETED
                self.statistics.depth += 1
                progress(self.statistics)
        except TimeoutError:
            message = (
                f"the time limit of {seconds:g} s was reached while checking runs of {self.statistics.depth} steps"
            )
            return Stop(message, StopReason.TIME)
        except SolverUnknown as reason:
            return Stop(f"the solver gave up on runs of {self.statistics.depth} steps: {reason}", StopReason.SOLVER)
        except KeyboardInterrupt:
            return INTERRUPTED
        return Stop(f"no violation within {depth} steps; longer runs were not checked", StopReason.DEPTH)

    def _record(self, shown: BmcWitness) -> None:
        """Confirm a counterexample on the reference engine and record the finding."""
        system, path = System(self.protocol), list(shown.states)
        if shown.fails or not path:
            try:
                finding = confirm_failure(system, path[-1] if path else None)
            except SelfCheckFailed:
                self._reject_early_none()
                raise
        else:
            after = path.pop()
            finding = confirm_violation(system, self.evaluator, path[-1] if path else None, after)
        self.findings.append(replace(finding, path=erase_loops(path)))

    def _reject_early_none(self) -> None:
        """Raise `SolverUnknown` if None may be put in a message before `heard` gets it, which only Z3 takes to fail."""
        for name in sorted(hearing_functions(self.program)):
            for node in ir.walk(*self.program.functions[name].body):
                if isinstance(node, ir.Assign | ir.Call) and any(isinstance(n, ir.Unwrap) for n in ir.walk(node)):
                    raise SolverUnknown(f"line {node.place.line} may use None; build a message inside heard(...)")
