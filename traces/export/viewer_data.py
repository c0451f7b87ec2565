"""The JSON that the HTML trace viewer shows."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Any

from ...checker.semantics.timers.timing import declared_only
from ..data import TraceData
from ..display.changes import diff_states
from ..display.encoded_values import format_encoded_step, list_fault_entries
from ..display.model_values import format_bounds, pluralise
from ..display.summaries import property_summaries
from ..explanation.causes import Causes, find_causes
from ..explanation.operations import describe_calls
from ..stored.steps import is_fault
from .graph import build_causality_graph
from .page.step_sources import SourceTable
from .page.values import ValueTable
from .stall import is_story
from .text import (
    annotate_steps,
    format_causes,
    format_circumstances,
    format_decisions,
    format_headline,
    format_sends,
    format_story,
    format_violation_lines,
)

MAX_NOTABLE = 4
"""The faults that a page links to, and also the steps with a test that mattered."""

MAX_DETAILS = 3


def build_viewer_data(trace: TraceData) -> dict[str, Any]:
    """Return the viewer's JSON.

    `title` is the verdict, `why` its explanation as labelled rows, and `violated` the full text of both. `notable` has
    the numbers and captions of the steps to look at first. `values` and `excerpts` are the tables that steps refer to.

    A step has a heading (`said`), its `state`, the `changes` that led to that, its `events`, `tests` and `sources`, and
    all of them as text in `notes`. `causes` lists its direct happens-before predecessors.
    """
    graph, causes = build_causality_graph(trace), find_causes(trace)
    values, sources = ValueTable(), SourceTable(trace, causes)
    notes = {step["number"]: notes for step, notes in annotate_steps(trace)}
    steps: list[dict[str, Any]] = []
    for number, step in enumerate(trace.steps):
        before = steps[-1]["state"] if steps else values.add_record({})
        state = before if step["state"] is None else _add_state(values, trace, number)
        tests = format_decisions(causes, number, all_tests=True)
        predecessors = graph.predecessors(number) if number in graph else ()
        steps.append(
            {
                "said": format_headline(trace, number),
                "state": state,
                "changes": list(values.compare(before, state)) if number else [],
                "events": list(_list_events(trace, number)),
                "tests": tests,
                "sources": sources.list_sources(number),
                "notes": [*notes.get(number, ()), *tests],
                "causes": sorted({cause for cause in predecessors if cause > 0}),
            }
        )
    violated = list(format_violation_lines(trace, in_full=True))
    return {
        "model": f"{trace.name}  {format_bounds(trace.system.protocol.parameters)}".rstrip(),
        "kind": trace.kind,
        "title": _give_title(trace),
        "is_induction": _is_induction(trace),
        "why": list(_shorten(_explain(trace))),
        "violated": violated,
        "notable": _list_notable(trace, causes),
        "steps": steps,
        "values": [value if isinstance(value, str) else value._asdict() for value in values.values],
        "excerpts": [excerpt._asdict() for excerpt in sources.excerpts],
    }


def _is_induction(trace: TraceData) -> bool:
    return trace.from_anywhere and trace.kind != "run"


def _give_title(trace: TraceData) -> str:
    title = next(format_violation_lines(trace), f"a run of {pluralise(trace.length, 'step')}")
    return f"counterexample to induction: {title}" if _is_induction(trace) else title


def _explain(trace: TraceData) -> Iterator[tuple[str, str]]:
    if _is_induction(trace):
        yield "note", "The first state need not be reachable, so this may be a missing lemma and no bug."
    if expected := property_summaries(trace.system).get(trace.violated):
        yield "expected", expected
    if is_story(trace.why):
        # The unmet goal and the guard come first, since a small window shows only a few rows.
        rows = list(format_story(trace.why))
        goal = next((position for position, (label, _) in enumerate(rows) if label == "goal unmet"), 0)
        yield from (*rows[goal:], *rows[:goal])
        return
    for cause, *bindings in format_causes(trace):
        yield "because", cause
        yield from (("", f"  {binding}") for binding in bindings)


def _shorten(rows: Iterable[tuple[str, str]]) -> Iterator[tuple[str, str]]:
    """Keep the first rows below each label. The page folds the full explanation."""
    below = 0
    for label, text in rows:
        below = 0 if label else below + 1
        if below <= MAX_DETAILS:
            yield label, text


def _list_notable(trace: TraceData, causes: Causes) -> list[tuple[int, str]]:
    faults = [(step["number"], format_encoded_step(step)) for step in trace.steps if is_fault(step)]
    outcomes = [(number, decisions[0].outcome) for number, decisions in sorted(causes.decisions.items()) if decisions]
    return sorted(dict([*outcomes[-MAX_NOTABLE:], *faults[-MAX_NOTABLE:]]).items())


def _list_events(trace: TraceData, number: int) -> Iterator[str]:
    """Yield the effects of a step that a comparison of its states does not show."""
    step = trace.steps[number]
    if number == 0:
        return
    yield from format_circumstances(step)
    yield from describe_calls(trace.intervals, number)
    for change in diff_states(trace.steps[number - 1]["state"], step["state"]):
        if trace.system.shape.timing and str(change.new).startswith("another Timer("):
            yield f"restarts {change.path}"
    yield from format_sends(step)
    yield from trace.abstract_steps.get(number, ())


def _add_state(values: ValueTable, trace: TraceData, number: int) -> int:
    """Return the number of a state: a record of owners, each with its fields. The budgets of faults are left out."""
    state, owners = trace.steps[number]["state"], {}
    if trace.watched:
        owners["watched"] = values.add_fields(trace.values[number])
    if shared := declared_only(state["shared"]):
        owners["shared"] = values.add_fields(shared)
    for process, fields in state["processes"].items():
        owners[process] = values.add_fields(declared_only(fields))
    if trace.system.shape.messages or trace.system.nodes:
        in_flight = values.add_sequence("set", "{", "}", map(values.add_message, state["network"]["messages"]))
        owners["network"] = values.add_record({"in flight": in_flight})
    faults = {name: value for name, value in list_fault_entries(state["faults"]).items() if not name.endswith(" left")}
    if faults:
        owners["faults"] = values.add_fields(faults)
    return values.add_record(owners)
