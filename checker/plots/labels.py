"""Text and dimensions of the node and edge labels in a state graph."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from ...traces.export.canvas import CHAR_WIDTH, LINE_HEIGHT, Element, add, wrap_lines
from .base import GraphData
from .layers import Box

PADDING = 7.0

MAX_LINE_LENGTH = 46

MAX_SELF_LOOP_LINE_LENGTH = 32

MAX_LINES = 16
"""Line limit for a state's values. Step names get a quarter of it."""

Text = list[tuple[str, str]]
"""Lines paired with their CSS class: `mark`, `note` or none."""


class ParallelEdges(NamedTuple):
    """The names of all steps between two nodes, and the step invariants that they violate."""

    names: list[str]
    violates: list[str]


def group_edges(graph: GraphData) -> dict[tuple[int, int], ParallelEdges]:
    """Group a labelled graph's edges by their endpoints."""
    groups: defaultdict[tuple[int, int], ParallelEdges] = defaultdict(lambda: ParallelEdges([], []))
    for start, end, data in graph.edges(data=True):
        steps = groups[start, end]
        steps.names.append(data["label"])
        steps.violates.extend(name for name in data["violates"] if name not in steps.violates)
    return dict(groups)


def label_edge(steps: ParallelEdges) -> Text:
    """Return an edge's label, truncated to fit."""
    names = steps.names if len(steps.names) <= MAX_LINES // 4 else steps.names[: MAX_LINES // 4 - 1]
    more = len(steps.names) - len(names)
    marks = [(f"violates {name}", "mark") for name in steps.violates]
    return [*marks, *((name, "") for name in names), *([(f"and {more} more", "note")] if more else [])]


def label_node(graph: GraphData, node: int, loops: ParallelEdges | None) -> Text:
    """Return a node's label, including its self-loops."""
    return [*_format_marks(graph, node), *_format_values(graph, node), *_format_notes(graph, node, loops)]


def _format_marks(graph: GraphData, node: int) -> Iterator[tuple[str, str]]:
    data = graph.nodes[node]
    if data["initial"]:
        yield "initial", "mark"
    for name, times in data["violates"].items():
        yield f"violates {name}" + (f" in {times:,}" if times < data["states"] else ""), "mark"


def _format_values(graph: GraphData, node: int) -> Iterator[tuple[str, str]]:
    texts = [
        text
        for line in graph.nodes[node]["label"].splitlines()
        for text in wrap_lines(line, MAX_LINE_LENGTH, MAX_LINES)
    ]
    yield from ((text, "") for text in texts[:MAX_LINES])
    if len(texts) > MAX_LINES:
        yield "…", "note"


def _format_notes(graph: GraphData, node: int, loops: ParallelEdges | None) -> Iterator[tuple[str, str]]:
    if graph.nodes[node]["states"] > 1:
        yield f"{graph.nodes[node]['states']:,} states", "note"
    if loops:
        marked = [f"violates {name}" for name in loops.violates]
        yield from (
            (text, "note")
            for text in wrap_lines(f"↻ {', '.join([*marked, *loops.names])}", MAX_SELF_LOOP_LINE_LENGTH, MAX_LINES // 4)
        )


def measure_text(text: Sequence[tuple[str, str]]) -> Box:
    """Return the size of the box that holds `text`."""
    width = max((len(line) for line, _ in text), default=0)
    return Box(width * CHAR_WIDTH + 2 * PADDING, len(text) * LINE_HEIGHT + PADDING)


def draw_text(parent: Element, text: Text, left: float, top: float) -> None:
    """Draw lines in the box whose top left corner is given."""
    for number, (line, kind) in enumerate(text):
        place = {"x": left + PADDING, "y": top + PADDING / 2 + LINE_HEIGHT * (number + 0.75)}
        add(parent, "text", line, **place, **({"class_": kind} if kind else {}))
