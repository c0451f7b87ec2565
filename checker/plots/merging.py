"""Quotient graphs that merge states with equal values in selected fields."""

from __future__ import annotations

import json
from collections.abc import Sequence
from itertools import pairwise
from typing import Any

from .base import GraphData
from .distances import find_path_to_violation
from .fields import (
    StateField,
    Values,
    ValuesByOwner,
    count_by_value,
    flatten_state,
    format_label_lines,
    group_by_owner,
    select_fields,
)


def with_labels(graph: GraphData) -> GraphData:
    """Return the graph with a label on each node and edge."""
    return graph if graph.is_merged else merge_states(graph, (), False)


def merge_states(graph: GraphData, names: Sequence[str], count: bool) -> GraphData:
    """Implement `StateGraph.merged`. Raises: `ModelError` for an unknown field."""
    values = {node: flatten_state(data["state"]) for node, data in graph.nodes(data=True)}
    known = list(next(iter(values.values()), {}))
    fields = select_fields(known, names, graph.model) if names else _find_varying_fields(known, list(values.values()))
    shown = {node: _project(state, fields, count) for node, state in values.items()}
    # With no fields selected, keep states distinct even if their labels are equal.
    keys = {node: json.dumps(owned if names or count else node) for node, owned in shown.items()}
    # The caption names the field of a graph that is merged by one.
    labels = {node: "\n".join(format_label_lines(owned, has_names=len(names) != 1)) for node, owned in shown.items()}
    merging = _QuotientBuilder(graph, labels, keys, by_action=bool(names or count))
    result = merging.merged
    # Use the original graph's path, since a path through merged nodes may not be a real run.
    result.graph["way"] = set(pairwise(merging.numbers[keys[node]] for node in find_path_to_violation(graph)))
    result.graph["by"] = ", ".join(names) or ("the values of processes" if count else "")
    return result


def _find_varying_fields(known: Sequence[StateField], values: Sequence[Values]) -> list[StateField]:
    return [field for field in known if any(state[field] != values[0][field] for state in values)]


def _project(values: Values, fields: Sequence[StateField], count: bool) -> ValuesByOwner:
    wanted = {field: values[field] for field in fields}
    return count_by_value(wanted) if count else group_by_owner(wanted)


class _QuotientBuilder:
    def __init__(self, graph: GraphData, labels: dict[int, str], keys: dict[int, str], *, by_action: bool) -> None:
        self.merged = type(graph)(**graph.graph)
        self._prefix = _find_common_prefix({data["action"] for _, _, data in graph.edges(data=True)})
        self.numbers: dict[str, int] = {}
        self._label = "action" if by_action else "step"
        for node, data in graph.nodes(data=True):
            self._add(keys[node], labels[node], data)
        for start, end, data in graph.edges(data=True):
            self._connect(self.numbers[keys[start]], self.numbers[keys[end]], data)

    def _add(self, key: str, label: str, data: dict[str, Any]) -> None:
        number = self.numbers.setdefault(key, len(self.numbers))
        if number not in self.merged:
            self.merged.add_node(number, label=label, states=0, initial=False, violates={})
        node = self.merged.nodes[number]
        node["states"] += 1
        node["initial"] |= data["initial"]
        node["violates"] |= {name: node["violates"].get(name, 0) + 1 for name in data["violates"]}

    def _connect(self, start: int, end: int, data: dict[str, Any]) -> None:
        """Add a step, sharing one edge among steps with the same label and endpoints."""
        label = data[self._label].removeprefix(self._prefix)
        if not self.merged.has_edge(start, end, label):
            self.merged.add_edge(start, end, label, action=data["action"], label=label, steps=0, violates=[])
        edge = self.merged.edges[start, end, label]
        edge["steps"] += 1
        edge["violates"] += [name for name in data["violates"] if name not in edge["violates"]]


def _find_common_prefix(actions: set[str]) -> str:
    """Return a prefix such as `servers.` if only one cluster has actions."""
    clusters = {action.partition(".")[0] for action in actions if "." in action}
    return f"{clusters.pop()}." if len(clusters) == 1 else ""
