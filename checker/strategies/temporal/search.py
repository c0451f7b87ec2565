"""The check of temporal properties within fixed bounds: build the state graph, then search it for fair cycles.

The graph has every state and edge, since symmetry and the unbounded network are unsound for cycles. A violation is a
strongly connected component that avoids the goal and has a fair cycle (Emerson and Lei, "Modalities for Model
Checking", 1987). The tests compare it with a brute-force oracle, and with TLC's verdicts in
`tests/temporal/published.py`.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial

from ....models.language import ModelError
from ....models.language.diagnostics import Code, Diagnostic, FailingRun
from ....models.language.temporal import Operator
from ....traces import Trace
from ....traces.moments import Kind
from ...codegen.interfaces.packed_steps import FallbackRequired
from ...codegen.lower.errors import NotNative
from ...codegen.lower.kernel.sites import SITE
from ...core import (
    Doubt,
    Finding,
    Findings,
    FinishedRun,
    LimitExceeded,
    ModelFailed,
    Options,
    SearchResult,
    Statistics,
    Stop,
    StopSearch,
    Usage,
    Verdict,
    decide,
    run_until_stopped,
    verify_and_explain,
)
from ...core.labelled_graph import GOAL, PREMISE, LabelledGraph, PredicateFailed
from ...core.results.temporal import VACUOUS, TemporalCoverage
from ...core.results.vacuity import describe_vacuous
from ...engines.native.base.cancellation import run_cancellable
from ...engines.native.base.fallbacks import FALLBACK_CODES, Attempt, FallbackLog, with_enough_room
from ...engines.native.base.linker import Kernel
from ...engines.native.base.memory import RegionAllocator
from ...engines.native.cycles.linking import compile_graph_kernels
from ...engines.native.cycles.search import Pattern
from ...engines.native.cycles.state_graph import NativeGraph
from ...engines.reference.graph import ReferenceGraph
from ...runtime.resources import available_memory, memory_used
from ...semantics import PropertyFailed
from ...semantics.temporal import Atom, Formula, TemporalSpecification
from ..bounds.retransmission_bound import can_flood, limit_network
from ..exhaustive import Engine, aborted_run, describe_engine_fallback
from ..problem import CompiledProblem
from .formulas import FormulaChecker, FormulaVerdict
from .suspected_loop import SuspectedLoop


def check_temporal(
    engine: Engine, compiled: CompiledProblem, names: Sequence[str], options: Options, follows_up_to: int | None = None
) -> SearchResult:
    """Check the named temporal properties. The problem must have no reductions and no other properties.

    In a graph of more than `follows_up_to` states, behaviours that leave the bounds are not followed, which is slow,
    and leave their property undecided.

    Raises: `ModelError`, `ModelFailed`, `SelfCheckFailed`.
    """
    if can_flood(compiled.problem.system):
        compiled, _ = limit_network(compiled, drops=False)
    search = _TemporalSearch(compiled, names, options, follows_up_to)
    try:
        if engine != "reference":
            try:
                return _check_natively(compiled, names, options, follows_up_to)
            except ModelError as error:
                if engine == "native" or error.code not in FALLBACK_CODES:
                    raise
                search.warnings.insert(0, describe_engine_fallback(error, compiled.program))
        return search.result("reference", search.explore(ReferenceGraph, None))
    except (LimitExceeded, KeyboardInterrupt) as cause:
        run = aborted_run(engine, compiled, cause)
        return search.result(run.engine, run.ended)


def _check_natively(
    compiled: CompiledProblem, names: Sequence[str], options: Options, follows_up_to: int | None
) -> SearchResult:
    def run(attempt: Attempt) -> SearchResult:
        search = _TemporalSearch(compiled, names, options, follows_up_to)
        atoms = search.atoms()
        compilation = compile_graph_kernels(compiled.program, compiled.problem, attempt.options, atoms, attempt.slots)
        with compilation as (code, kernels):
            log = FallbackLog(code.sites, attempt)

            def on_fallback(scratch: Sequence[int]) -> None:
                log.record(scratch[code.constants[SITE]])

            graph = partial(
                NativeGraph, memory=search.memory, code=code, program=kernels, atoms=atoms, on_fallback=on_fallback
            )
            stop = search.explore(graph, kernels)
        result = search.result("native", stop)
        return replace(result, warnings=(*log.warnings, *result.warnings))

    try:
        return with_enough_room(options, run)
    except FallbackRequired as unsure:
        raise NotNative(str(unsure), None) from unsure


class _TemporalSearch:
    """One run, as a `CancellableTask`."""

    def __init__(
        self, compiled: CompiledProblem, names: Sequence[str], options: Options, follows_up_to: int | None
    ) -> None:
        self._problem = compiled.problem
        self._program = compiled.program
        self._options = options
        self._follows_up_to = follows_up_to
        self._specification = TemporalSpecification(compiled.problem.system)
        self._formulas = {name: list(self._specification.formulas(name)) for name in names}
        self._statistics = Statistics()
        self._findings = Findings(go_on=options.go_on)
        self._verdicts: dict[str, Verdict] = {}
        self._undecided: dict[str, str] = {}
        self._kernels: Mapping[str, Kernel] | None = None
        self._checker: FormulaChecker | None = None
        self._suspects: dict[str, Trace] = {}
        self._cancellation: BaseException | None = None
        self.memory = RegionAllocator(options.limits.memory)
        self.warnings = list(compiled.warnings)

    def atoms(self) -> list[Atom]:
        """Return the predicates to evaluate, grouped by method."""
        formulas = [formula for own in self._formulas.values() for formula in own]
        atoms = [*map(Atom, self._problem.system.shape.constraints)]
        atoms += [atom for formula in formulas for atom in (formula.goal, formula.premise) if atom]
        return sorted(dict.fromkeys(atoms), key=lambda atom: atom.method)

    def explore(self, make_graph: Callable[..., LabelledGraph], kernels: Mapping[str, Kernel] | None) -> Stop:
        """Build a graph, check the properties on it, and free it. Return the reason for stopping."""
        self._statistics = Statistics()
        self._kernels = kernels
        try:
            self._graph = make_graph(self._specification, self._statistics, self._findings, self._poll)
            return run_until_stopped(lambda: run_cancellable(self, self._options, self._statistics))
        finally:
            self.memory.close()

    def begin(self, poll: Callable[[], None]) -> None:
        poll()

    def count(self) -> None:
        """Do nothing, because the graph updates the statistics itself."""

    def stop(self, why: BaseException) -> None:
        self._cancellation = why
        if self._checker:
            self._checker.cancel(why)

    def _poll(self) -> None:
        if self._cancellation is not None:
            raise self._cancellation

    def run(self) -> None:
        limits = self._options.limits
        try:
            with suppress(StopSearch):
                self._graph.build(replace(limits, memory=limits.memory or memory_used() + available_memory()))
                if self._specification.expiries:
                    self._graph.label_expiries()
                if self._statistics.depth:
                    follows = self._follows_up_to is None or len(self._graph) <= self._follows_up_to
                    self._checker = FormulaChecker(
                        self._graph, self._program, self.memory, self._kernels, self._poll, follows
                    )
                    for name in self._formulas:
                        self._check(name, self._checker)
                    self._statistics.complete = True
        except PredicateFailed as failed:
            name = failed.failure.name
            cause = failed.failure.cause
            raise ModelFailed(self._trace("error", name, self._graph.path_to(failed.node)), cause, name) from cause

    def _check(self, name: str, checker: FormulaChecker) -> None:
        nodes = range(len(self._graph))
        judgements = list[FormulaVerdict]()
        for formula in self._formulas[name]:
            self._graph.mark(formula.goal, nodes, GOAL)
            is_raised = formula.premise is None or self._graph.mark(formula.premise, nodes, PREMISE)
            is_pending = self._is_pending_at_start(formula)
            if is_raised or is_pending:
                pattern = Pattern.violating(formula.operator, formula.premise is not None, is_pending)
                judgements.append(checker.decide(formula.goal, pattern))
                if judgements[-1].lasso:
                    break
        worst = max(judgements, key=FormulaVerdict.gravity, default=FormulaVerdict(undecided=VACUOUS))
        if worst.warning:
            code = Code.BOUNDED_LASSO if worst.lasso else Code.PARTIAL_TEMPORAL
            self.warnings.append(Diagnostic(f"{name} {worst.warning}", code, name))
        if worst.lasso:
            self._report(name, self._trace("temporal", name, *worst.lasso))
            return
        if worst.suspect:
            self._suspects[name] = self._trace_to_loop(name, worst.suspect)
        if worst.undecided:
            self._undecided[name] = worst.undecided
            self._verdicts[name] = Verdict.INCONCLUSIVE
        else:
            self._verdicts[name] = Verdict.HOLDS
            self._warn_about_loops(name, judgements)

    def _warn_about_loops(self, name: str, judgements: list[FormulaVerdict]) -> None:
        ending = {bound for judgement in judgements for bound in judgement.ended_by}
        untested = {bound for judgement in judgements for bound in judgement.untested}
        for bound in sorted(ending):
            finding = f"{name} may hold only because {bound} ends a loop"
            remedy = (
                f"if the protocol has that limit, declare {bound} with design_limit, and otherwise remove the livelock "
                "or assume more fairness"
            )
            loops = (judgement.ended_loop for judgement in judgements if bound in judgement.ended_by)
            loop = next(filter(None, loops), None)
            run = FailingRun(finding, remedy, name, self._trace_to_loop(name, loop)) if loop else None
            text = f"{finding}: with ever higher values, a fair behaviour could repeat its steps without satisfying it"
            self.warnings.append(Diagnostic(f"{text}; {remedy}", Code.BOUNDED_LOOP, name, detail=bound, run=run))
        for bound in sorted(untested - ending):
            text = (
                f"{name} was not tested for a livelock that only {bound} ends, since the model does not run with a "
                f"higher value; if the protocol has that limit, declare {bound} with design_limit, and otherwise "
                "start from a lower value"
            )
            self.warnings.append(Diagnostic(text, Code.UNTESTED_LOOP, name, detail=bound))

    def _report(self, name: str, trace: Trace) -> None:
        self._verdicts[name] = Verdict.VIOLATED
        finding = Finding("temporal", name, None, shortest=False, trace=trace)
        self._findings.report(finding, lambda: ())

    def _is_pending_at_start(self, formula: Formula) -> bool:
        """Return whether the obligation is pending before the first node, given the trace prefix of a start state."""
        is_pending = formula.operator is Operator.EVENTUALLY
        start = self._problem.beginning
        if start is None:
            return is_pending
        for number, moment in enumerate(start.run.moments[:-1]):
            assert moment.state is not None
            try:
                is_pending |= formula.premise is not None and self._specification.holds(formula.premise, moment.state)
                if formula.operator is not Operator.EVENTUALLY_ALWAYS:
                    is_pending &= not self._specification.holds(formula.goal, moment.state)
            except PropertyFailed as failed:
                trace = replace(start.run, moments=start.run.moments[: number + 1], kind="error", violated=failed.name)
                raise ModelFailed(verify_and_explain(trace), failed.cause, failed.name) from failed.cause
        return is_pending

    def _trace(
        self, kind: Kind, name: str, path: Sequence[int], labels: Sequence[int] = (), loop: int | None = None
    ) -> Trace:
        trace = Trace(self._problem.system, self._graph.moments(path, labels), kind, name)
        start = self._problem.beginning
        if start:
            trace = start.whole(trace)
        skipped = start.run.length if start else 0
        return verify_and_explain(replace(trace, loop=None if loop is None else loop + skipped))

    def _trace_to_loop(self, name: str, loop: SuspectedLoop) -> Trace:
        trace = self._trace("run", name, loop.nodes, loop.labels)
        return replace(trace, why=tuple(loop.explain(skipped=trace.length - len(loop.labels))))

    def result(self, engine: str, stop: Stop) -> SearchResult:
        """Return the result of the run."""
        usage = Usage(memory=dict(self.memory.peak) if engine == "native" else {})
        findings = tuple(self._findings.found)
        warnings = tuple(self.warnings)
        run = FinishedRun(engine, self._problem, self._statistics, findings, stop, usage, warnings=warnings)
        result = run.result()
        verdicts = {name: self._verdicts.get(name, Verdict.INCONCLUSIVE) for name in self._formulas}
        if result.verdict is Verdict.INCONCLUSIVE and result.exhaustive:  # The model takes no step.
            verdicts = dict.fromkeys(verdicts, Verdict.INCONCLUSIVE)
        open_names = [name for name, verdict in verdicts.items() if verdict is Verdict.INCONCLUSIVE]
        open_names.sort(key=lambda name: name not in self._suspects)  # the reason goes with the trace
        undecided = {name: self._undecided.get(name, str(result.reason)) for name in open_names}
        coverage = TemporalCoverage(
            properties=tuple(verdicts),
            fairness=tuple(map(str, self._specification.fairness)),
            parameters=result.parameters,
            distinct_states=result.distinct_states,
            undecided=undecided,
            finished=self._checker is not None and not stop,
            suspect=bool(self._suspects),
        )
        result = replace(result, properties=verdicts, temporal=coverage)
        if result.verdict is not Verdict.HOLDS:
            return result
        if coverage.reason:
            trace = next(iter(self._suspects.values()), None)
            return decide(result, [Doubt(coverage.reason, is_partial=True, trace=trace)])
        vacuous = (describe_vacuous(name, f"is vacuous: {VACUOUS}") for name in undecided)
        return replace(result, warnings=(*result.warnings, *vacuous))
