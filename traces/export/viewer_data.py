"""Per-step data for the HTML trace viewer."""

from __future__ import annotations

from typing import Any

from ...checker.semantics.timers.timing import declared_only
from ..data import TraceData
from ..display.encoded_values import format_encoded, format_envelope, list_fault_entries
from ..display.model_values import format_bounds
from ..display.summaries import property_summaries
from ..explanation.causes import Causes, find_causes
from .graph import build_causality_graph
from .text import annotate_steps, format_decisions, format_headline, format_violation_lines

MAX_DECISIVE = 4
"""The steps that the head of a page links to."""

Fields = dict[str, dict[str, Any]]
"""Formatted field values, grouped by owner."""


def build_viewer_data(trace: TraceData) -> dict[str, Any]:
    """Return the viewer's JSON. Each step has a heading (`said`), a `process`, `notes`, `fields` and `causes`.

    `fields` is complete for step 0 and holds only changes afterwards. Messages in flight are indices into `messages`.
    `causes` lists the direct happens-before predecessors: the process's previous step and the sending steps.
    `decisive` has the last steps with a test that mattered, each as its number and the effect of that test.
    """
    graph, messages = build_causality_graph(trace), dict[str, int]()
    notes = {step["number"]: notes for step, notes in annotate_steps(trace)}
    found = find_causes(trace)
    for number, lines in notes.items():
        lines += format_decisions(found, number, all_tests=True)
    steps, known = [], Fields()
    for number, step in enumerate(trace.steps):
        fields = (
            known
            if step["state"] is None
            else {**_get_watched(trace, number), **_format_fields(step["state"], messages)}
        )
        causes = sorted({cause for cause in graph.predecessors(number) if cause > 0}) if number in graph else []
        about = {"said": format_headline(trace, number), "process": step["process"], "notes": notes.get(number, [])}
        steps.append({**about, "causes": causes, "fields": _diff_fields(known, fields)})
        known = fields
    violated = list(format_violation_lines(trace, in_full=trace.kind == "stuck"))  # a page has no -v
    if expected := property_summaries(trace.system).get(trace.violated):
        violated.insert(1, f"  expected: {expected}")
    return {
        "model": f"{trace.name}  {format_bounds(trace.system.protocol.parameters)}".rstrip(),
        "violated": violated,
        "decisive": _list_decisive(found),
        "steps": steps,
        "messages": list(messages),
    }


def _list_decisive(causes: Causes) -> list[tuple[int, str]]:
    outcomes = [(number, decisions[0].outcome) for number, decisions in sorted(causes.decisions.items()) if decisions]
    return outcomes[-MAX_DECISIVE:]


def _get_watched(trace: TraceData, number: int) -> Fields:
    return {"watched": trace.values[number]} if trace.watched else {}


def _format_fields(state: dict[str, Any], messages: dict[str, int]) -> Fields:
    """Format a state, adding its messages in flight to the `messages` index."""
    shared = {name: format_encoded(value) for name, value in declared_only(state["shared"]).items()}
    faults = {name: format_encoded(value) for name, value in list_fault_entries(state["faults"]).items()}
    processes = {
        name: {f: format_encoded(value) for f, value in declared_only(fields).items()}
        for name, fields in state["processes"].items()
    }
    in_flight = [
        messages.setdefault(text, len(messages)) for text in map(format_envelope, state["network"]["messages"])
    ]
    return {"shared": shared, **processes, "network": {"under way": in_flight, **faults}}


def _diff_fields(old: Fields, new: Fields) -> Fields:
    changed = {owner: {f: v for f, v in new[owner].items() if old.get(owner, {}).get(f) != v} for owner in new}
    return {owner: fields for owner, fields in changed.items() if fields}
