"""The size limit for drawing a state graph, and suggestions for staying within it."""

from __future__ import annotations

import json

from ...models.language import ModelError
from .base import GraphData
from .fields import flatten_state

MAX_NODES = 150

MAX_SUGGESTIONS = 4


def require_readable(graph: GraphData) -> None:
    """Raise `ModelError` if the graph has too many nodes to draw."""
    if len(graph) <= MAX_NODES:
        return
    raise ModelError(
        "too-many-to-draw",
        f"{graph.model} has {len(graph):,} {'nodes' if graph.is_merged else 'states'}, too many to draw",
        because=f"a diagram is limited to {MAX_NODES} nodes",
        instead=_suggest_fix(graph),
    )


def _suggest_fix(graph: GraphData) -> str:
    if graph.is_merged:
        return "merge them by fewer fields, or only count how many processes have the same values"
    suggestions = _suggest_fields(graph)
    listed = ", ".join(f"{name} ({number} nodes)" for name, number in suggestions)
    return f"merge states that agree in a field: {listed}" if suggestions else "lower its bounds"


def _suggest_fields(graph: GraphData) -> list[tuple[str, int]]:
    """Return fields that give a small merged graph, with its node count, shortest values first."""
    seen: dict[str, set[str]] = {}
    for _, data in graph.nodes(data=True):
        values: dict[str, list[object]] = {}
        for field, value in flatten_state(data["state"]).items():
            values.setdefault(field.name, []).append(value)
        for name, column in values.items():
            seen.setdefault(name, set()).add(json.dumps(column))
    fitting = [
        (max(map(len, distinct)), name, len(distinct))
        for name, distinct in seen.items()
        if 1 < len(distinct) <= MAX_NODES // 3
    ]
    return [(name, nodes) for _, name, nodes in sorted(fitting)[:MAX_SUGGESTIONS]]
