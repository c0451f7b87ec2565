"""Text output of `quorate ci`: counterexamples and a summary table."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from ...models.language import ModelError
from ...traces import Replayed
from ...traces.display.model_values import format_bounds, pluralise
from ..core import Result, Verdict
from ..core.results.proof import Proof, ProofOutcome
from ..core.results.search_result import describe_assumptions
from . import coverage_text
from .formats import CaseOutcome, ChangeReview, NotChecked, ReportCase
from .open_runs import format_open_runs
from .proof_text import describe_scope, format_proof_counterexample, reason
from .text import format_counterexample, format_titled_trace
from .verdicts import format_label

_LABEL_WIDTH = max(len(outcome.value) for outcome in CaseOutcome)


def format_case_table(cases: Sequence[ReportCase]) -> str:
    """Format one row per case. Passing saved traces share a single row.

    A row that has failed is followed by its next step.
    """
    replays = [case for case in cases if _is_passing_replay(case)]
    rows = [(_label_of(case), case.name, _describe(case)) for case in cases if not _is_passing_replay(case)]
    if replays:
        count = pluralise(len(replays), "trace")
        rows.insert(0, (_label(CaseOutcome.PASSED), "saved traces", f"{count} replayed, as expected"))
    width = max((len(name) for _, name, _ in rows), default=0)
    return "\n".join(f"{label}  {name:{width}}  {text}" for label, name, text in rows)


def _describe(case: ReportCase) -> str:
    if case.outcome in (CaseOutcome.PASSED, CaseOutcome.NOT_CHECKED):
        return summarise_case(case)
    return f"{summarise_case(case)}\n{' ' * _LABEL_WIDTH}  {case.next_step}"


def format_replay_details(case: ReportCase) -> Iterator[str]:
    """Yield where a fixed trace stops, and the parameters of a replay that are not the same on both sides."""
    replayed = case.found
    if not isinstance(replayed, Replayed):
        return
    if replayed.is_gone or replayed.remarks:
        yield f"{case.name}: {replayed}"
        yield from (f"  {remark}" for remark in replayed.remarks)


def _is_passing_replay(case: ReportCase) -> bool:
    return isinstance(case.found, Replayed) and case.outcome is CaseOutcome.PASSED


def _label_of(case: ReportCase) -> str:
    if case.outcome is CaseOutcome.NOT_CHECKED:
        return " " * _LABEL_WIDTH
    return format_label(case.label, case.outcome.status, _LABEL_WIDTH)


def _label(outcome: CaseOutcome) -> str:
    return format_label(outcome.label, outcome.status, _LABEL_WIDTH)


def summarise_case(case: ReportCase) -> str:
    """Summarise a case on one line, including the explored bounds if it holds."""
    if case.fails_on_warnings:
        return case.strict_failure
    match case.found:
        case ModelError():
            return case.found.what
        case Replayed() | ChangeReview() | NotChecked():
            return str(case.found)
        case Proof():
            return _summarise_proof(case.found)
    summary = _summarise_result(case.found)
    if not case.known or case.outcome is CaseOutcome.INCONCLUSIVE:
        return summary
    if case.outcome is CaseOutcome.VIOLATED:
        others = ", ".join(violation.name for violation in case.found.violations if violation.name != case.known)
        return f"only {case.known} should be violated; unexpectedly violated: {others}"
    return (
        f"{summary}, as expected"
        if case.outcome is CaseOutcome.PASSED
        else f"{case.known} should be violated: {summary}"
    )


def _summarise_proof(proof: Proof) -> str:
    if proof.outcome is ProofOutcome.PROVED:
        return (
            f"proved {', '.join(proof.invariants)}{describe_assumptions(proof.assumptions)} ({describe_scope(proof)})"
        )
    return reason(proof) if proof.violation else f"not proved: {reason(proof)}"


def _summarise_result(result: Result) -> str:
    if result.verdict is not Verdict.HOLDS:
        lengths = [
            f" after {pluralise(violation.length, 'step')}" for violation in result.violations if violation.found
        ]
        ran = f"; ran {result.workload}" if result.workload and not result.violations else ""
        return f"{result.reason}{''.join(lengths[:1])}{ran}"
    bounds = format_bounds(result.parameters)
    temporal = f"; temporal properties in {result.temporal}" if result.temporal else ""
    recovery = ""
    if result.recovery:
        recovery = "; recovery checked"
    elif result.unchecked_goals:
        recovery = "; recovery not checked"
    waived = f"; waived: {', '.join(result.waived)}" if result.waived else ""
    return f"{result.covered}{': ' if bounds else ''}{bounds}{recovery}{temporal}{waived}"


def format_counterexamples(case: ReportCase) -> Iterator[str]:
    """Yield the counterexamples of a failing case, each with its reproduction command."""
    if case.lenient_outcome is CaseOutcome.PASSED:
        return
    if isinstance(case.found, Result | Proof) and case.found.open_runs:
        yield f"{format_open_runs(case.found)}\n\nrerun     {case.command}"
    elif isinstance(case.found, Result):
        for violation in case.found.violations:
            own = violation.follow_up and coverage_text.command(replace(case.found, follow_up=violation.follow_up))
            yield f"{format_counterexample(violation)}\n\nrerun     {own or case.command}"
    elif isinstance(case.found, Proof) and (steps := format_proof_counterexample(case.found)):
        yield f"{steps}\n\nrerun     {case.command}"
    elif isinstance(case.found, Replayed) and case.outcome is CaseOutcome.VIOLATED and case.found.trace:
        yield f"{format_titled_trace(f'counterexample of {case.name}', case.found.trace)}\n\nrerun     {case.command}"
