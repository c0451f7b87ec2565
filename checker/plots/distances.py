"""Shortest paths in a state graph."""

from __future__ import annotations

from .base import GraphData


def compute_depths(graph: GraphData) -> dict[int, int]:
    """Return each node's distance from an initial node. Unreachable nodes of a subgraph become extra roots."""
    depths: dict[int, int] = {}
    initial = [node for node, data in graph.nodes(data=True) if data["initial"]]
    for start in (initial, *([node] for node in graph)):
        level, depth = [node for node in start if node not in depths], 0
        while level:
            depths |= dict.fromkeys(level, depth)
            level = list(dict.fromkeys(end for node in level for end in graph.successors(node) if end not in depths))
            depth += 1
    return depths


def find_path_to_violation(graph: GraphData) -> list[int]:
    """Return a shortest path from an initial node to a violating one, or [] if there is none."""
    distance = compute_depths(graph)
    violating = [node for node, data in graph.nodes(data=True) if data["violates"]]
    path = [min(violating, key=distance.__getitem__)] if violating else []
    while path and distance[path[-1]]:
        path.append(next(node for node in graph.predecessors(path[-1]) if distance[node] < distance[path[-1]]))
    return path[::-1]
