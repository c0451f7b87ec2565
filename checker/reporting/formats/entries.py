"""Per-property report entries, shared by all formats."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from typing import Any

from ....models.language import ModelError, Place
from ....models.language.diagnostics import Diagnostic, list_unaccepted
from ....traces import Trace
from ....traces.display.encoded_values import format_encoded_step
from ....traces.display.model_values import pluralise, printable
from ....traces.moments import find_sentence
from ....traces.replaying.lasso import describe_loop
from ...core import ModelFailed, Result, Verdict, Violation
from ...core.results.proof import Proof, ProofOutcome
from ..proof_text import describe_scope, reason
from .attribution import locate_violation, repository_path
from .case import CaseOutcome, NotChecked, ReportCase
from .review import ChangeReview


@dataclass(frozen=True)
class ReportEntry:
    """The outcome of one property of a case, or the case's error."""

    name: str
    outcome: CaseOutcome
    message: str
    trace: Trace | None = None
    """The trace to the violation or error, if available."""
    place: Place | None = None
    """The responsible line of user code, relative to the repository root."""
    is_cut_short: bool = False
    """Whether it is inconclusive only because the search stopped at a violation of another property."""
    remedy: str = ""
    """The declaration that resolves an unconfirmed counterexample. `message` ends with this text."""

    @property
    def label(self) -> str:
        """The outcome, as people read it."""
        return "cut short by the violation" if self.is_cut_short else self.outcome.label

    @property
    def failed(self) -> bool:
        """Whether this is a violation, an error or an open run."""
        return bool(self.remedy) or self.outcome in (CaseOutcome.VIOLATED, CaseOutcome.ERROR)

    @property
    def explanation(self) -> str:
        """The sentence of the violated property's `@explanation`, or an empty string."""
        return printable(find_sentence(self.trace.why)) if self.trace else ""

    def steps(self) -> list[dict[str, Any]]:
        """Return the steps in trace-file form, starting with the initial state; empty without a trace."""
        return self.trace.steps if self.trace else []

    def describe_steps(self) -> list[str]:
        """Return a one-line description of each step."""
        return [format_encoded_step(step) for step in self.steps()]


def report_entries(case: ReportCase) -> tuple[ReportEntry, ...]:
    """Return one entry per checked property, or a single entry for a replay or an error.

    Warnings that fail a strict check come last, as one more entry.
    """
    if case.fails_on_warnings:
        warnings = list_unaccepted(case.warnings)
        message = printable(f"{case.strict_failure}: {'; '.join(warning.named for warning in warnings)}")
        strict = ReportEntry("strict", CaseOutcome.ERROR, message, place=locate_warning(warnings[0]))
        return (*report_entries(replace(case, is_strict=False)), strict)
    match case.found:
        case ModelError() as error:
            return (_error_entry(error),)
        case NotChecked() as skipped:
            return (ReportEntry("check", CaseOutcome.NOT_CHECKED, printable(str(skipped))),)
        case Result() as result:
            entries = tuple(_result_entries(result))
            if result.interrupted:
                entries = tuple(map(_withdraw_pass, entries))
            if result.verdict is Verdict.VIOLATED:
                entries = tuple(
                    replace(entry, is_cut_short=entry.outcome is CaseOutcome.INCONCLUSIVE) for entry in entries
                )
            if result.open_runs:
                entries = _with_open_runs(entries, result.warnings)
            if case.passes_unfinished:
                entries = tuple(replace(entry, outcome=CaseOutcome.PASSED) for entry in entries)
            return _apply_expectation(case, entries) if case.known else entries
        case Proof() as proof:
            entries = tuple(_proof_entries(proof))
            return _with_open_runs(entries, proof.warnings) if proof.open_runs else entries
        case ChangeReview() as review:
            table = replace(review.place, file=repository_path(review.place.file))
            lines = "; ".join(weakening.line for weakening in review.weakenings)
            message = f"{review.label}: {lines}" if review.is_weakened else str(review)
            return (ReportEntry("weakening", case.outcome, printable(message), place=table),)
    replayed = case.found
    trace = replayed.trace if case.outcome is CaseOutcome.VIOLATED else None
    name, place = printable(replayed.violated) or replayed.kind, locate_violation(trace) if trace else None
    return (ReportEntry(name, case.outcome, printable(str(replayed)), trace, place),)


def decided_entries(case: ReportCase) -> tuple[ReportEntry, ...]:
    """Return the entries, omitting properties left inconclusive because the search stopped at a violation."""
    return tuple(entry for entry in report_entries(case) if not entry.is_cut_short)


def fingerprint(case: ReportCase, entry: ReportEntry) -> str:
    """Hash the case, property and step names, to identify a violation across unrelated edits."""
    titles = [moment.step.title for moment in entry.trace.moments] if entry.trace else []
    return hashlib.sha256(json.dumps([case.name, entry.name, titles]).encode()).hexdigest()


def locate_warning(warning: Diagnostic) -> Place | None:
    """Return the line of a warning, relative to the repository root."""
    return warning.place and replace(warning.place, file=repository_path(warning.place.file))


def _error_entry(error: ModelError) -> ReportEntry:
    place = error.place and replace(error.place, file=repository_path(error.place.file))
    trace = error.found if isinstance(error, ModelFailed) else None
    return ReportEntry(error.code, CaseOutcome.ERROR, printable(error.what), trace, place)


def _result_entries(result: Result) -> Iterator[ReportEntry]:
    violations = {violation.name: violation for violation in result.violations}
    for name, verdict in result.properties.items():
        if name in violations:
            entry = _violation_entry(violations.pop(name))
            yield replace(entry, message=f"{entry.message} (design rule)") if name in result.design_rules else entry
        else:
            yield ReportEntry(
                printable(name), CaseOutcome.of(verdict), _describe_unviolated(result, printable(name), verdict)
            )
    yield from map(_violation_entry, violations.values())
    for goal in result.recovery:
        if goal.goal not in result.properties and not result.violations:
            yield ReportEntry(printable(goal.goal), CaseOutcome.PASSED, printable(str(goal)))
    if not (result.properties or result.violations):  # it looked for deadlocks only
        yield ReportEntry(
            "deadlock", CaseOutcome.of(result.verdict), f"no deadlock was found: {printable(result.reason)}"
        )


def _with_open_runs(entries: Iterable[ReportEntry], warnings: Iterable[Diagnostic]) -> tuple[ReportEntry, ...]:
    """Give each open run to the entry of its property, or else to one of its own."""
    by_name = {entry.name: entry for entry in entries}
    taken = {entry.name for entry in by_name.values() if entry.failed}
    for warning in list_unaccepted(warnings):
        if (run := warning.run) is None:
            continue
        name = printable(run.name)
        if name not in by_name or name in taken:
            name = printable(warning.name)
        taken.add(name)
        remedy = printable(f"{run.remedy} [{warning.name}]")
        message = f"{printable(run.finding)}; {remedy}"
        place = locate_warning(warning)
        by_name[name] = ReportEntry(name, CaseOutcome.INCONCLUSIVE, message, run.trace, place, remedy=remedy)
    return tuple(by_name.values())


def _withdraw_pass(entry: ReportEntry) -> ReportEntry:
    if entry.outcome is not CaseOutcome.PASSED:
        return entry
    return replace(entry, outcome=CaseOutcome.INCONCLUSIVE, message=f"interrupted; so far, {entry.message}")


def _proof_entries(proof: Proof) -> Iterator[ReportEntry]:
    """Yield the violation, or an entry per invariant. The first has the counterexample to induction, if any."""
    if proof.violation:
        yield _violation_entry(proof.violation)
        return
    trace = next((failure.trace for failure in proof.failures if failure.trace), None)
    for name in map(printable, proof.invariants or ("proof",)):
        if proof.outcome is ProofOutcome.PROVED:
            yield ReportEntry(name, CaseOutcome.PASSED, f"{name} is proved ({printable(describe_scope(proof))})")
        else:
            yield ReportEntry(
                name, CaseOutcome.INCONCLUSIVE, f"{name} is not proved: {printable(reason(proof))}", trace
            )
            trace = None


def _violation_entry(violation: Violation) -> ReportEntry:
    what = {"deadlock": "there is a deadlock", "assertion": "an assertion fails"}
    message = what.get(violation.kind, f"{violation.name} is violated")
    trace = violation.found
    if trace is None:
        return ReportEntry(
            printable(violation.name), CaseOutcome.VIOLATED, f"{printable(message)}; no trace is available"
        )
    after = f"after {pluralise(trace.length, 'step')}"
    after = after if trace.loop is None else f"when {describe_loop(trace)}"
    return ReportEntry(
        printable(violation.name), CaseOutcome.VIOLATED, f"{printable(message)} {after}", trace, locate_violation(trace)
    )


def _describe_unviolated(result: Result, name: str, verdict: Verdict) -> str:
    """Describe a property for which no violation was found."""
    if result.temporal and name in result.temporal.properties:
        why = result.temporal.undecided.get(name)
        return f"{name} is inconclusive: {printable(why)}" if why else f"{name} holds in {result.temporal}"
    if verdict is Verdict.HOLDS:
        return f"{name} holds in {printable(result.covered)}"
    if result.verdict is Verdict.HOLDS:
        return f"{name} is vacuous: no reachable state exercises it"
    return f"{name} is inconclusive: {printable(result.reason)}"


def _apply_expectation(case: ReportCase, entries: tuple[ReportEntry, ...]) -> tuple[ReportEntry, ...]:
    """Mark the expected violation as passed, or its absence as an error."""
    known = next((entry for entry in entries if entry.name == printable(case.known)), None)
    if known is None and case.outcome is CaseOutcome.VIOLATED:  # the search stopped at another violation
        return entries
    if known is None:
        name = printable(case.known)
        return (*entries, ReportEntry(name, CaseOutcome.ERROR, f"{name} should be violated, and was not checked"))
    if known.outcome is CaseOutcome.VIOLATED:
        updated = replace(known, outcome=CaseOutcome.PASSED, message=f"{known.message}, as expected")
    elif known.outcome is CaseOutcome.PASSED:
        updated = replace(known, outcome=CaseOutcome.ERROR, message=f"{known.message}, but a violation is expected")
    else:
        updated = known
    return tuple(updated if entry is known else entry for entry in entries)
