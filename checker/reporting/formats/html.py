"""HTML report: a summary with a row for each case, from which the counterexamples open."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from ....models.language import ModelError
from ....traces.display.model_values import pluralise, printable
from ....traces.export.canvas import Element, add
from ....traces.export.page.document import build_command
from ....traces.export.page.page import ShownTrace, format_replay_command, render_trace_page
from ....traces.export.text import format_causes
from ...core import Result
from .case import WORST_FIRST, CaseOutcome, ReportCase, count_outcomes
from .entries import ReportEntry, report_entries
from .repository import run_from_root
from .review import ChangeReview

_COLOURS = {
    CaseOutcome.VIOLATED: "red",
    CaseOutcome.ERROR: "red",
    CaseOutcome.INCONCLUSIVE: "yellow",
    CaseOutcome.NOT_CHECKED: "grey",
    CaseOutcome.PASSED: "green",
}


def html(cases: Sequence[ReportCase]) -> str:
    """Render a self-contained page. The worst case comes first."""
    ordered = sorted(cases, key=lambda case: WORST_FIRST.index(case.outcome))
    title, traces = count_outcomes(cases), list[ShownTrace]()
    summary = add(None, "section", id="summary")
    worst = next((case.outcome for case in ordered if not case.is_left_out), CaseOutcome.NOT_CHECKED)
    add(summary, "h1", title, class_=_COLOURS[worst])
    rows = add(summary, "ol", class_="cases")
    for case in ordered:
        rows.append(_build_row(case, traces))
    return render_trace_page(title, traces, summary)


def _build_row(case: ReportCase, traces: list[ShownTrace]) -> Element:
    """Build the row of a case, and append its counterexamples to `traces`."""
    entries = sorted(report_entries(case), key=_rank)
    row = add(None, "li", class_=f"case {_COLOURS[case.outcome]}")
    head = add(row, "div", class_="head")
    add(head, "span", case.heading, class_="badge")
    add(head, "h2", case.name)
    if case.outcome is not CaseOutcome.NOT_CHECKED:
        add(head, "span", f"{case.seconds:.1f} s", class_="time")
    add(row, "p", _give_reason(case, entries), class_="reason")
    if case.outcome is not CaseOutcome.PASSED:
        purpose, command = case.next_step
        add(row, "p", f"{purpose[0].upper()}{purpose[1:]}:", class_="purpose")
        row.append(build_command(command))
    footer = add(row, "div", class_="footer")
    with_traces = [entry for entry in entries if entry.trace]
    for entry in with_traces:
        assert entry.trace
        caption = "Open the trace" if len(with_traces) == 1 else f"Trace of {entry.name}"
        add(footer, "a", caption, href=f"#trace={len(traces)}", class_="button")
        command = run_from_root(case.variables + format_replay_command(entry.trace))
        is_expected = entry.outcome is CaseOutcome.PASSED
        traces.append(ShownTrace(entry.trace, command, printable(case.name), is_expected))
    if case.outcome is not CaseOutcome.NOT_CHECKED:
        footer.append(_build_details(case, entries))
    return row


def _rank(entry: ReportEntry) -> tuple[bool, int, bool]:
    """Put first the entry that says most about its case."""
    return not entry.failed, WORST_FIRST.index(entry.outcome), entry.trace is None


def _give_reason(case: ReportCase, entries: Sequence[ReportEntry]) -> str:
    """Return the one sentence that explains the outcome of a case."""
    first, found = entries[0], case.found
    if isinstance(found, Result) and case.outcome is CaseOutcome.PASSED:
        return _describe_pass(case, found, entries)
    if isinstance(found, Result) and not first.failed:
        return found.reason
    cause = ""
    if first.trace and first.failed:
        cause = first.explanation or next((lines[0] for lines in format_causes(first.trace)), "")
    others = sum(entry.failed for entry in entries[1:])
    reason = f"{first.message}: {cause}" if cause else first.message
    return f"{reason} (and {pluralise(others, 'more failure')})" if others else reason


def _describe_pass(case: ReportCase, result: Result, entries: Sequence[ReportEntry]) -> str:
    if case.passes_unfinished:
        return f"inconclusive, which this check allows: {result.reason}"
    if case.known:
        return next(entry.message for entry in entries if entry.name == printable(case.known))
    return f"no violation in {result.covered}"


def _build_details(case: ReportCase, entries: Sequence[ReportEntry]) -> Element:
    details, warnings = add(None, "details"), case.other_warnings
    add(details, "summary", f"Details, {pluralise(len(warnings), 'warning')}" if warnings else "Details")
    if isinstance(case.found, ModelError):
        _add_lines(details, str(case.found).splitlines())
    elif isinstance(case.found, ChangeReview) and case.found.is_weakened:
        _add_lines(details, case.found.explain())
    else:
        _add_entries(add(details, "ul"), entries)
    for warning in warnings:
        add(details, "p", f"{warning.label}: {warning.named}", class_="warning")
    if case.bounds:
        add(details, "p", f"bounds: {case.bounds}")
    if case.outcome is CaseOutcome.PASSED:
        details.append(build_command(case.next_step.command))
    return details


def _add_entries(items: Element, entries: Sequence[ReportEntry]) -> None:
    for entry in entries:
        if not entry.is_cut_short:
            place = f" ({entry.place.file}:{entry.place.line})" if entry.place else ""
            add(items, "li", f"{entry.message}{place}", class_=_COLOURS[entry.outcome])
    if cut_short := [entry for entry in entries if entry.is_cut_short]:
        add(items, "li", f"{cut_short[0].label}: {', '.join(entry.name for entry in cut_short)}", class_="grey")


def _add_lines(parent: Element, lines: Iterable[str]) -> None:
    add(parent, "pre").text = "\n".join(map(printable, lines))
