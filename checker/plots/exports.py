"""DOT and GraphML export of state graphs."""

from __future__ import annotations

from collections.abc import Iterator

import networkx

from ...traces.display.model_values import printable
from ...traces.export.dot import quote
from ...traces.export.graphml import serialise_graphml
from .base import GraphData
from .labels import group_edges, label_edge, label_node
from .merging import with_labels


def export_graph_dot(graph: GraphData) -> str:
    """Export the labelled graph for Graphviz."""
    return (
        "\n".join(["digraph states {", '  node [shape=box, fontname="monospace"];', *_body(with_labels(graph)), "}"])
        + "\n"
    )


def _body(graph: GraphData) -> Iterator[str]:
    steps = group_edges(graph)
    for node, data in graph.nodes(data=True):
        text = quote("\n".join(line for line, _ in label_node(graph, node, steps.get((node, node)))))
        style = ""
        if data["violates"]:
            style = ", color=red, style=dashed"
        elif data["initial"]:
            style = ", penwidth=2"
        yield f"  {node} [label={text}{style}];"
    for (start, end), edges in steps.items():
        if start != end:
            yield f"  {start} -> {end} [label={quote(chr(10).join(line for line, _ in label_edge(edges)))}];"


def export_graph_graphml(graph: GraphData) -> str:
    """Export nodes and edges with their attributes."""
    flat: networkx.MultiDiGraph[int] = networkx.MultiDiGraph()
    labelled = with_labels(graph)
    flat.add_nodes_from((node, _flatten(data)) for node, data in labelled.nodes(data=True))
    flat.add_edges_from((start, end, _flatten(data)) for start, end, data in labelled.edges(data=True))
    return serialise_graphml(flat)


def _flatten(data: dict[str, object]) -> dict[str, object]:
    """Join collections into strings and escape characters that XML cannot represent."""
    joined = {name: ", ".join(value) if isinstance(value, list | dict) else value for name, value in data.items()}
    return {name: "\n".join(map(printable, v.split("\n"))) if isinstance(v, str) else v for name, v in joined.items()}
