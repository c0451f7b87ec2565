"""SVG rendering of state graphs. Lengths are in pixels.

A graph shrinks to the width of its window. If it is much wider, its caption and initial state are drawn larger so that
they stay readable, and each state links to a view of its surroundings. That needs no script, which many hosts block.
"""

from __future__ import annotations

from collections.abc import Iterator
from itertools import pairwise

from ...traces.display.model_values import pluralise
from ...traces.export.canvas import LINE_HEIGHT, Element, add, create_svg, to_markup, wrap_lines
from .base import GraphData
from .distances import compute_depths
from .labels import MAX_LINE_LENGTH, PADDING, Text, draw_text, group_edges, label_edge, label_node, measure_text
from .layers import Arrow, LayeredLayout
from .merging import with_labels
from .size_limit import require_readable

MARGIN = 16.0

ARROWHEAD_LENGTH = 7.0

PORT_SPACING = 9.0

WINDOW_WIDTH, WINDOW_HEIGHT = 1300.0, 650.0
"""The part of a graph that a usual window shows at full size."""

STYLE = """
svg.quorate:root { max-width: 100%; height: auto; }
svg.quorate:root:has(view:target) { width: 100%; height: 100%; }
.state rect { fill: var(--box); stroke: var(--faint); }
.state.initial rect { stroke: var(--ink); stroke-width: 2.5; }
.state.violated rect { fill: var(--wrong-box); stroke: var(--wrong); stroke-width: 2.5; stroke-dasharray: 7 3; }
svg.quorate text.mark, svg.quorate .way text, svg.quorate text.title { font-weight: bold; }
svg.quorate .violated text.mark { fill: var(--wrong); }
svg.quorate text.note, svg.quorate .back text { fill: var(--faint); }
.step { fill: none; stroke: var(--ink); }
.step text { stroke: none; }
.step .head { fill: var(--ink); stroke: none; }
.step.back { stroke: var(--faint); stroke-width: 0.6; }
.step.back .head { fill: var(--faint); }
.step.way { stroke-width: 2.5; }
.step.violated { stroke: var(--wrong); stroke-width: 2; }
"""


def render_graph_svg(graph: GraphData) -> str:
    """Render a graph as a standalone SVG. Raises: `ModelError` if it has too many nodes."""
    require_readable(graph)
    return to_markup(_StateDiagram(with_labels(graph)).render())


class _StateDiagram:
    def __init__(self, graph: GraphData) -> None:
        self._graph = graph
        self._depths = compute_depths(graph)
        steps = group_edges(graph)
        self._node_labels = {node: label_node(graph, node, steps.get((node, node))) for node in graph}
        self._steps = {ends: edges for ends, edges in steps.items() if ends[0] != ends[1]}
        self._edge_labels = [label_edge(edges) for edges in self._steps.values()]
        arrows = [Arrow(*ends, measure_text(text)) for ends, text in zip(self._steps, self._edge_labels, strict=True)]
        self._layout = LayeredLayout(
            [*map(measure_text, self._node_labels.values())], [self._depths[node] for node in graph], arrows
        )
        self._zoom = max(1.0, self._layout.width / WINDOW_WIDTH)
        first_row = [node for node in graph if self._depths[node] == 0]
        self._first = first_row[0] if len(first_row) == 1 else None  # several would overlap if they grew

    def render(self) -> Element:
        """Render the caption, edges and nodes."""
        head: Text = [(self._graph.model, "title"), *((note, "note") for note in self._notes())]
        if self._zoom > 1:
            head.append(("click a state to zoom in, and go back to see all", "note"))
        width = max(self._layout.width, measure_text(head).width * self._zoom)
        left = MARGIN + (width - self._layout.width) / 2
        top = (MARGIN + LINE_HEIGHT * (len(head) + 1)) * self._zoom
        if self._first is not None:
            top += self._layout.items[self._first].box.height * (self._zoom - 1)
        picture = create_svg(
            width + 2 * MARGIN, top + self._layout.height + MARGIN, ", ".join(t for t, _ in head), STYLE
        )
        draw_text(add(picture, "g", transform=f"scale({self._zoom:.2f})"), head, MARGIN - PADDING, MARGIN / 2)
        inside = add(picture, "g", transform=f"translate({left:.1f} {top:.1f})")
        for number, ends in enumerate(self._steps):
            self._draw_steps(inside, number, ends)
        for node in self._graph:
            if self._zoom > 1:
                self._add_view(picture, node, left, top)
                self._draw_state(add(inside, "a", href=f"#state-{node}"), node)
            else:
                self._draw_state(inside, node)
        return picture

    def _add_view(self, picture: Element, node: int, left: float, top: float) -> None:
        item = self._layout.items[node]
        x, y = left + item.x - WINDOW_WIDTH / 2, top + item.y + item.box.height / 2 - WINDOW_HEIGHT / 2
        add(picture, "view", id=f"state-{node}", viewBox=f"{x:.0f} {y:.0f} {WINDOW_WIDTH:.0f} {WINDOW_HEIGHT:.0f}")

    def _notes(self) -> Iterator[str]:
        bounds = str(self._graph.graph["bounds"])
        if bounds:
            yield from wrap_lines(bounds, MAX_LINE_LENGTH, 3)
        states, by = sum(data["states"] for _, data in self._graph.nodes(data=True)), self._graph.graph["by"]
        yield pluralise(states, "state") + (f", merged by {by}" if by else "")
        if self._graph.graph.get("cut"):
            yield f"steps pruned by {self._graph.graph['cut']}"
        if self._graph.graph["way"]:
            yield "thick arrows: a shortest path to a violation"

    def _draw_state(self, parent: Element, node: int) -> None:
        data, item = self._graph.nodes[node], self._layout.items[node]
        marks = []
        if data["initial"]:
            marks.append("initial")
        if data["violates"]:
            marks.append("violated")
        state = add(parent, "g", class_=" ".join(["state", *marks]))
        left = item.x - item.box.width / 2
        if node == self._first and self._zoom > 1:  # it grows from the middle of its lower edge, where its steps begin
            x, y = item.x * (1 - self._zoom), (item.y + item.box.height) * (1 - self._zoom)
            state.set("transform", f"translate({x:.1f} {y:.1f}) scale({self._zoom:.4f})")
        add(state, "rect", x=left, y=item.y, width=item.box.width, height=item.box.height, rx=5)
        draw_text(state, self._node_labels[node], left, item.y)

    def _draw_steps(self, parent: Element, number: int, ends: tuple[int, int]) -> None:
        route, label = self._layout.routes[number], self._layout.items[self._layout.labels[number]]
        steps = add(parent, "g", class_=f"step {self._kind(ends)}".strip())
        for one, other in pairwise(route):
            add(steps, "path", d=self._build_curve(one, other))
        self._draw_head(steps, *route[-2:])
        draw_text(steps, self._edge_labels[number], label.x - label.box.width / 2, label.y)

    def _kind(self, ends: tuple[int, int]) -> str:
        if self._steps[ends].violates:
            return "violated"
        if ends in self._graph.graph["way"]:
            return "way"
        return "back" if self._depths[ends[0]] >= self._depths[ends[1]] else ""

    def _draw_head(self, parent: Element, last: int, end: int) -> None:
        x, item = self._locate_port(end, last), self._layout.items[end]
        down = self._layout.items[last].layer < item.layer
        y, back = (item.y, -ARROWHEAD_LENGTH) if down else (item.y + item.box.height, ARROWHEAD_LENGTH)
        add(parent, "path", d=f"M{x:.1f} {y:.1f}l-3.5 {back}h7z", class_="head")

    def _build_curve(self, one: int, other: int) -> str:
        """Return a path that bends only between rows, clear of any box."""
        above, below = (one, other) if self._layout.items[one].layer < self._layout.items[other].layer else (other, one)
        first, second = self._layout.items[above], self._layout.items[below]
        x1, x2, (y1, y2) = (
            self._locate_port(above, below),
            self._locate_port(below, above),
            (first.row[1], second.row[0]),
        )
        middle = (y1 + y2) / 2
        bend = f"V{y1:.1f}C{x1:.1f} {middle:.1f} {x2:.1f} {middle:.1f} {x2:.1f} {y2:.1f}"
        return f"M{x1:.1f} {first.y + first.box.height:.1f}{bend}V{second.y:.1f}"

    def _locate_port(self, number: int, other: int) -> float:
        """Return the x coordinate where an edge meets a box. Edges are ordered by their other end."""
        item, items = self._layout.items[number], self._layout.items
        side = item.before if items[other].layer < item.layer else item.after
        ordered = sorted(side, key=lambda index: items[index].x)
        apart = min(PORT_SPACING, item.box.width * 0.9 / len(side))
        return item.x + apart * (ordered.index(other) - (len(side) - 1) / 2)
