"""HTML report with verdicts and interactive counterexamples."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence

from ....traces import Trace
from ....traces.export.canvas import Element, add
from ....traces.export.page import render_trace_page
from .case import CaseOutcome, ReportCase
from .entries import ReportEntry, report_entries
from .review import ChangeReview

_ORDER = CaseOutcome.VIOLATED, CaseOutcome.ERROR, CaseOutcome.INCONCLUSIVE, CaseOutcome.PASSED
"""The outcomes, from worst to best."""


def html(cases: Sequence[ReportCase]) -> str:
    """Render a self-contained page with a summary table that links to the counterexamples."""
    rows = sorted(((case, report_entries(case)) for case in cases), key=lambda pair: _ORDER.index(pair[0].outcome))
    traces = [(entry.trace, case.command) for case, entries in rows for entry in entries if entry.trace]
    counts = Counter(case.label for case, _ in rows)
    title = f"quorate: {', '.join(f'{count} {label}' for label, count in counts.items()) or 'nothing checked'}"
    head = add(None, "section", class_="cases")
    add(head, "h1", title)
    table = add(add(head, "div", class_="wide", tabindex=0, role="region", aria_label="Verdicts"), "table")
    _row(table, "th", ["verdict", "check", "result", "bounds", "time"])
    for case, entries in rows:
        _case(table, case, entries, [trace for trace, _ in traces])
    return render_trace_page(title, [head], traces)


def _row(table: Element, tag: str, cells: Sequence[str]) -> list[Element]:
    row = add(table, "tr")
    return [add(row, tag, text, **({"scope": "col"} if tag == "th" else {})) for text in cells]


def _case(table: Element, case: ReportCase, entries: Sequence[ReportEntry], traces: Sequence[Trace]) -> None:
    verdict, _, cell, _, time = _row(table, "td", [case.heading, case.name, "", case.bounds, f"{case.seconds:.1f} s"])
    verdict.set("class", case.outcome.value)
    time.set("class", "time")
    if isinstance(case.found, ChangeReview) and case.found.is_weakened:
        block = add(cell, "pre")
        for line in case.found.explain():
            add(block, "div", line or " ")
        entries = ()
    for entry in entries:
        if entry.failed or len(entries) == 1 or (entry.trace and entry.outcome is CaseOutcome.INCONCLUSIVE):
            _failure(add(cell, "div"), entry, traces)
    for outcome in CaseOutcome.INCONCLUSIVE, CaseOutcome.PASSED:
        group = [entry for entry in entries if entry.outcome is outcome and len(entries) > 1]
        if group:
            add(cell, "div", f"{group[0].label}: {', '.join(entry.name for entry in group)}")
    for warning in case.other_warnings:
        add(cell, "div", f"{warning.label}: {warning.named}")
    if case.outcome is not CaseOutcome.PASSED:
        add(cell, "div", str(case.next_step))


def _failure(line: Element, entry: ReportEntry, traces: Sequence[Trace]) -> None:
    """Add an entry's message, linked to its counterexample if it has one."""
    # by identity: two properties may be violated by equal steps
    number = next((i for i, trace in enumerate(traces) if trace is entry.trace), None)
    if number is None:
        line.text = entry.message
    else:
        add(line, "a", entry.message, href=f"#trace={number}")
