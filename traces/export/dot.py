"""A space-time diagram in DOT, for Graphviz: a column for each process, time from top to bottom."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

from ..data import TraceData
from ..display.changes import list_changed_parts
from ..display.encoded_values import format_assumed, format_interruption
from ..replaying.lasso import describe_loop
from ..stored.steps import is_fault
from .assumed_state import group_non_default_entries
from .fold import describe_gap, select_visible_steps
from .graph import ENVIRONMENT, build_causality_graph
from .text import format_cut

MAX_CHANGES = 4
"""The changes of fields that the violating step shows."""

STYLES = {
    "program": 'color="#888888", arrowhead=none, weight=50',
    "message": 'color="#1f5fa8", fontcolor="#1f5fa8", constraint=false',
    "heard": 'color="#1f5fa8", fontcolor="#1f5fa8", arrowhead=empty, constraint=false',
    "read": 'color="#888888", style=dotted, constraint=false',
    "forged": 'color="#c00000", fontcolor="#c00000", style=dashed, constraint=false',
    "loss": 'color="#b8860b", fontcolor="#b8860b", style=dashed, constraint=false',
}
"""Edge attributes for each kind of edge in the happens-before graph, and for a lost message."""


def export_dot(trace: TraceData) -> str:
    """Render the happens-before graph with events as boxes, messages as arrows and the violation in red.

    Only the violating step shows its changes. A counterexample to induction also shows its assumptions and the
    non-default values of its first state.
    """
    graph = build_causality_graph(trace)
    actors = list(dict.fromkeys([*map(repr, trace.system.refs), *(d["actor"] for _, d in graph.nodes(data=True))]))
    lines = ["digraph trace {", '  graph [rankdir=TB, newrank=true, fontname="sans-serif"];']
    lines += ['  node [shape=box, style="rounded,filled", fillcolor=white, fontname="sans-serif", fontsize=10];']
    lines += ['  edge [fontname="sans-serif", fontsize=9];', *_draw_headers(trace, actors)]
    lines += [f"  {line}" for line in _draw_body(trace, graph, actors)]
    if trace.loop is not None:
        lines.append(f"  label={quote(f'{trace.violated} is violated when {describe_loop(trace)}')};")
    return "\n".join([*lines, "}"]) + "\n"


def quote(text: str) -> str:
    """Quote text as a literal DOT string. Graphviz decodes HTML entities in every label."""
    escaped = text.replace("&", "&amp;")
    escaped = escaped.replace("\\", "\\\\").replace('"', '\\"').replace("\r", " ").replace("\n", "\\n")
    return '"' + "".join(c if c.isprintable() else " " for c in escaped) + '"'


def _draw_headers(trace: TraceData, actors: list[str]) -> Iterator[str]:
    heads, fields = [f"h{i}" for i in range(len(actors))], group_non_default_entries(trace)
    for head, actor in zip(heads, actors, strict=True):
        title = f"{actor} (faulty)" if actor in trace.faulty else actor
        label = quote("\n".join([title, *map(_wrap, fields.get(actor, []))]))
        yield f"  {head} [group=g{head[1:]}, label={label}, shape=plaintext, style=solid, fontsize=12];"
    yield f"  {{ rank=same; {' '.join(f'{head};' for head in heads)} }}"
    if len(heads) > 1:
        yield f"  {' -> '.join(heads)} [style=invis, weight=10];"


def _draw_body(trace: TraceData, graph: Any, actors: list[str]) -> Iterator[str]:
    numbers = select_visible_steps(trace.length)
    yield from _draw_assumption(trace)
    if trace.from_anywhere and actors:
        yield "assumed -> h0 [style=invis];"
    for number in numbers:
        event = graph.nodes[number]
        has_arrow = any(kind in ("message", "forged") for _, _, kind in graph.in_edges(number, data="kind"))
        style = _style_event(event, trace.steps[number - 1], trace.steps[number], has_arrow)
        yield f"e{number} [group=g{actors.index(event['actor'])}, {style}];"
    yield from _draw_rows(graph, numbers, actors, describe_gap(trace.length))
    for start, end, data in graph.edges(data=True):
        if data["kind"] == "forged" and end in numbers:
            # A faulty process has no events, so the arrow starts on its lifeline in the row above.
            column, row = actors.index(data["src"]), numbers.index(end)
            above = f"p{numbers[row - 1]}_{column}" if row else f"h{column}"
            yield f"{above} -> e{end} [{STYLES['forged']}, label={quote('forged ' + _wrap(data['message']))}];"
        elif data["kind"] != "program" and {start, end} <= set(numbers):
            yield _draw_edge(start, end, data["kind"], data.get("message", ""))
    for start in numbers:
        for lost in json.loads(graph.nodes[start].get("lost_json", "[]")):
            if lost["step"] in numbers:
                yield _draw_edge(start, lost["step"], "loss", lost["message"])


def _draw_edge(start: int, end: int, kind: str, label: str) -> str:
    return f"e{start} -> e{end} [{STYLES[kind]}, label={quote(_wrap(label))}];"


def _draw_assumption(trace: TraceData) -> Iterator[str]:
    if not trace.from_anywhere:
        return
    lines = [f"0: {format_assumed(trace.assumes)}", *group_non_default_entries(trace).get("", [])]
    if trace.length == 0 and trace.kind != "run":
        lines.append(f"{trace.violated} is violated")
    label = quote("\n".join(map(_wrap, lines)))
    yield f"assumed [label={label}, shape=note, style=solid];"


def _draw_rows(graph: Any, numbers: list[int], actors: list[str], left_out: str) -> Iterator[str]:
    """Put each event in its own row, with a point on every other lifeline.

    Graphviz keeps the columns aligned only if every row has a node in each.
    """
    above = [f"h{i}" for i in range(len(actors))]
    for number in numbers:
        if left_out and number != numbers[0] and number - 1 not in numbers:
            yield f"gap [label={quote(left_out)}, shape=plaintext, style=solid];"
            yield f"{above[0]} -> gap -> e{number} [style=invis, weight=0];"
        place = actors.index(graph.nodes[number]["actor"])
        row = [f"e{number}" if i == place else f"p{number}_{i}" for i in range(len(actors))]
        yield from (f"{node} [group=g{i}, {_POINT}];" for i, node in enumerate(row) if i != place)
        yield f"{{ rank=same; {' -> '.join(row)}{' [style=invis]' if len(row) > 1 else ''}; }}"
        yield from (f"{start} -> {end} [{STYLES['program']}];" for start, end in zip(above, row, strict=True))
        above = row


_POINT = 'shape=point, width=0.01, color="#888888"'


def _style_event(event: dict[str, Any], before: dict[str, Any], step: dict[str, Any], has_arrow: bool) -> str:
    label = event["label"].replace(f"{event['actor']} ", "", 1) if event["actor"] != ENVIRONMENT else event["label"]
    if has_arrow and event["kind"] in ("receive", "duplicate"):
        label = f"{event['step']}: {event['action']}"
        label += f", and {format_interruption(step['crash'])}" if "crash" in step else ""
    label = "\n".join([_wrap(label), *format_cut(step)])
    if "time" in event:
        label += f"\nt={event['time']:.15g}"
    if event["violates"]:
        shown = quote("\n".join([label, *_format_changes(before, step), f"{event['violates']} is violated"]))
        return f'label={shown}, color="#c00000", fillcolor="#ffe0e0"'
    fault = is_fault(step) or event["kind"] == "duplicate"
    return f"label={quote(label)}" + (', fillcolor="#fff2cc"' if fault else "")


def _format_changes(before: dict[str, Any], step: dict[str, Any]) -> list[str]:
    changes = [change for change in list_changed_parts(before["state"], step["state"]) if not change.is_budget]
    lines = [_wrap(f"{change.path}  {change.describe()}") for change in changes[:MAX_CHANGES]]
    if len(changes) > MAX_CHANGES:
        lines.append(f"… and {len(changes) - MAX_CHANGES} more")
    return lines


def _wrap(label: str) -> str:
    return label if len(label) <= 40 else label.replace("(", "(\n", 1).replace(", ", ",\n")
